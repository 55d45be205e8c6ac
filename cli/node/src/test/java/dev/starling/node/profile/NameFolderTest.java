package dev.starling.node.profile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class NameFolderTest {
    private final SplittableRandom random = new SplittableRandom(1);

    @TempDir
    private Path home;

    private NameFolder folder(NameFolder.Kind kind, String name) {
        return new NameFolder(new UserFolders(home, home), kind, name);
    }

    @Test
    void a_name_keeps_its_first_secret() {
        String first = NameFolder.newSecret(random);
        assertThat(folder(NameFolder.Kind.ROOM, "kitchen").secretFiles()).isEmpty();
        assertThat(folder(NameFolder.Kind.ROOM, "kitchen").secretOr(first)).isEqualTo(first);
        assertThat(folder(NameFolder.Kind.ROOM, "kitchen").secretOr(NameFolder.newSecret(random)))
                .isEqualTo(first);
        assertThat(folder(NameFolder.Kind.GROUP, "kitchen").secretFiles()).isEmpty();
    }

    @Test
    void any_name_has_a_folder_of_its_own_inside_the_profile() {
        List<String> names = List.of("kitchen", "Kitchen", "../kitchen", "küche\n", "k".repeat(500));
        names.forEach(name -> folder(NameFolder.Kind.ROOM, name).create());
        assertThat(NameFolder.list(new UserFolders(home, home), NameFolder.Kind.ROOM))
                .allMatch(folder -> home.resolve("rooms.d").equals(folder.path().getParent()))
                .extracting(NameFolder::name)
                .containsExactlyInAnyOrderElementsOf(names);
    }

    @Test
    void a_damaged_secret_is_refused_and_not_replaced() throws IOException {
        NameFolder kitchen = folder(NameFolder.Kind.ROOM, "kitchen");
        String cut = kitchen.secretOr(NameFolder.newSecret(random)).substring(1);
        Files.writeString(kitchen.secretFiles().getFirst(), cut);
        assertThatThrownBy(() -> kitchen.secretOr(NameFolder.newSecret(random)))
                .isInstanceOf(PeerException.class)
                .hasMessageContaining("is damaged");
        assertThat(kitchen.secretFiles().getFirst()).hasContent(cut);
    }

    @Test
    void a_lost_secret_is_not_replaced_but_an_invitation_restores_it() throws IOException {
        NameFolder kitchen = folder(NameFolder.Kind.ROOM, "kitchen");
        String secret = kitchen.secretOr(NameFolder.newSecret(random));
        Files.delete(kitchen.secretFiles().getFirst());
        assertThatThrownBy(() -> kitchen.secretOr(NameFolder.newSecret(random))).hasMessageContaining("is missing");
        assertThat(kitchen.remember(secret)).isTrue();
        assertThat(kitchen.secretOr(NameFolder.newSecret(random))).isEqualTo(secret);
    }

    @Test
    void a_name_with_two_secrets_selects_neither_until_one_is_deleted() throws IOException {
        NameFolder kitchen = folder(NameFolder.Kind.ROOM, "kitchen");
        assertThat(kitchen.remember(kitchen.secretOr(NameFolder.newSecret(random))))
                .isTrue();
        String invited = NameFolder.newSecret(random);
        assertThat(kitchen.remember(invited)).isFalse();
        assertThatThrownBy(() -> kitchen.secretOr(invited)).hasMessageContaining("there are 2 rooms");
        Files.delete(kitchen.path().resolve("secret"));
        assertThat(kitchen.secretOr(NameFolder.newSecret(random))).isEqualTo(invited);
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no POSIX permissions.")
    void only_the_owner_can_read_a_secret() throws IOException {
        NameFolder kitchen = folder(NameFolder.Kind.ROOM, "kitchen");
        kitchen.secretOr(NameFolder.newSecret(random));
        assertThat(PosixFilePermissions.toString(
                        Files.getPosixFilePermissions(kitchen.secretFiles().getFirst())))
                .isEqualTo("rw-------");
    }

    private static List<Path> idFiles(NameFolder folder) throws IOException {
        try (Stream<Path> files = Files.list(folder.path())) {
            return files.filter(file -> String.valueOf(file.getFileName()).startsWith("id-"))
                    .toList();
        }
    }

    @Test
    void a_list_does_not_stretch_a_stored_secret_again() throws IOException {
        NameFolder birds = folder(NameFolder.Kind.GROUP, "birds");
        String secret = birds.secretOr(NameFolder.newSecret(random));
        String derived = NameFolder.secretName("birds", secret);
        Path remembered = idFiles(birds).getFirst();
        Path file = birds.secretFiles().getFirst();

        Path marked =
                Files.move(remembered, Path.of(remembered.toString().replace(derived, "0".repeat(derived.length()))));
        assertThat(birds.idOf(file)).isEqualTo("00000000");

        Files.delete(marked);
        assertThat(derived).startsWith(birds.idOf(file));
        assertThat(idFiles(birds)).containsExactly(remembered);
    }

    @Test
    void a_password_leaves_no_hash_that_is_cheap_to_guess() throws IOException {
        NameFolder kitchen = folder(NameFolder.Kind.ROOM, "kitchen");
        RoomCopies.open(kitchen, "correcthorsebatterystaples", _ -> {}).close();
        assertThat(idFiles(kitchen)).isEmpty();
    }

    @Test
    void names_that_differ_only_in_the_composition_of_an_accent_share_a_folder() {
        NameFolder composed = folder(NameFolder.Kind.ROOM, "caf\u00e9");
        assertThat(folder(NameFolder.Kind.ROOM, "cafe\u0301").path()).isEqualTo(composed.path());
        assertThat(composed.isNamed("cafe\u0301")).isTrue();
        assertThat(composed.isNamed("cafe")).isFalse();
    }
}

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
        assertThat(folder(NameFolder.Kind.ROOM, "kitchen").secret()).isEmpty();
        assertThat(folder(NameFolder.Kind.ROOM, "kitchen").secretOr(first)).isEqualTo(first);
        assertThat(folder(NameFolder.Kind.ROOM, "kitchen").secretOr(NameFolder.newSecret(random)))
                .isEqualTo(first);
        assertThat(folder(NameFolder.Kind.GROUP, "kitchen").secret()).isEmpty();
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
        Files.writeString(kitchen.secretFile(), cut);
        assertThatThrownBy(() -> kitchen.secretOr(NameFolder.newSecret(random)))
                .isInstanceOf(PeerException.class)
                .hasMessageContaining("is damaged");
        assertThat(kitchen.secretFile()).hasContent(cut);
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no POSIX permissions.")
    void only_the_owner_can_read_a_secret() throws IOException {
        NameFolder kitchen = folder(NameFolder.Kind.ROOM, "kitchen");
        kitchen.secretOr(NameFolder.newSecret(random));
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(kitchen.secretFile())))
                .isEqualTo("rw-------");
    }
}

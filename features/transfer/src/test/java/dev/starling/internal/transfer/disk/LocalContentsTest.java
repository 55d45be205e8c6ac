package dev.starling.internal.transfer.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.starling.transfer.Contents;
import dev.starling.transfer.DownloadFolder;
import dev.starling.transfer.FolderWalk;
import dev.starling.transfer.Listing;
import dev.starling.transfer.Store;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What of a disk is given. */
class LocalContentsTest {
    @TempDir
    private Path folder;

    private Path file(String name, String content) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, content);
    }

    private static List<String> paths(LocalContents contents) {
        return contents.listing().entries().stream().map(Listing.Entry::path).toList();
    }

    private static String all(LocalContents contents) {
        byte[] bytes = new byte[(int) contents.listing().bytes()];
        contents.read(0, bytes, 0, bytes.length);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    @Test
    void several_come_in_a_folder_that_is_called_as_the_one_they_lie_in() throws IOException {
        List<Path> paths = List.of(file("trip/b/2.txt", "two"), file("trip/1.txt", "one"), folder.resolve("trip/b"));
        try (LocalContents contents = LocalContents.of(paths)) {
            assertThat(contents.listing().name()).isEqualTo("trip");
            assertThat(contents.listing().folder()).isTrue();
            assertThat(paths(contents)).containsExactly("1.txt", "2.txt", "b", "b/2.txt");
            assertThat(all(contents)).isEqualTo("onetwotwo");
        }
    }

    @Test
    void two_of_one_name_are_both_given() throws IOException {
        List<Path> paths = List.of(file("x/notes", "one"), file("y/notes", "two"));
        try (LocalContents contents = LocalContents.of(paths)) {
            assertThat(paths(contents)).containsExactly("notes", "notes (2)");
            assertThat(all(contents)).isEqualTo("onetwo");
        }
    }

    @Test
    void one_that_is_not_there_is_named() throws IOException {
        List<Path> paths = List.of(file("there", ""), folder.resolve("gone"));
        assertThatThrownBy(() -> LocalContents.of(paths)).hasMessageContaining("gone");
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void what_cannot_be_read_is_left_out_where_the_rest_is_enough() throws IOException {
        file("open", "blue");
        Path secret = file("secret", "red");
        Files.setPosixFilePermissions(secret, Set.of());
        assumeFalse(Files.isReadable(secret), "root reads everything");
        assertThatThrownBy(() -> LocalContents.of(folder)).hasMessageContaining("secret: permission denied");
        try (LocalContents contents = LocalContents.of(List.of(folder), FolderWalk.DEFAULT.skipUnreadable())) {
            assertThat(paths(contents)).containsExactly("open");
            assertThat(contents.omissions()).containsExactly("secret (permission denied)");
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void files_whose_names_are_no_text_are_given_under_another() throws IOException {
        for (String bytes : List.of("%FE", "%FF")) {
            Files.writeString(Path.of(URI.create(folder.toUri() + "odd" + bytes)), bytes);
        }
        try (LocalContents contents = LocalContents.of(folder)) {
            assertThat(paths(contents)).containsExactly("odd\uFFFD", "odd\uFFFD (2)");
            assertThat(all(contents)).contains("%FE", "%FF");
            assertThat(contents.changed()).isEmpty();
        }
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void a_link_to_a_folder_gives_what_is_in_it() throws IOException {
        file("real/egg", "blue");
        Path link = Files.createSymbolicLink(folder.resolve("link"), folder.resolve("real"));
        try (LocalContents contents = LocalContents.of(link)) {
            assertThat(contents.listing().name()).isEqualTo("link");
            assertThat(all(contents)).isEqualTo("blue");
        }
    }

    @Test
    void the_second_file_with_the_same_name_keeps_its_extension() throws IOException {
        try (LocalContents contents = LocalContents.of(List.of(file("a/p.jpg", "a"), file("b/p.jpg", "b")))) {
            assertThat(paths(contents)).containsExactlyInAnyOrder("p.jpg", "p (2).jpg");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/proc/version", "/sys/class/net/lo/mtu"})
    @EnabledOnOs(value = OS.LINUX, disabledReason = "Only Linux has /proc and /sys.")
    void a_virtual_file_is_read_whatever_size_it_reports(Path virtual) throws IOException {
        assumeTrue(Files.isReadable(virtual));
        String content = Files.readString(virtual);

        try (LocalContents contents = LocalContents.of(virtual)) {
            assertThat(all(contents)).isNotEmpty().isEqualTo(content);
            assertThat(contents.changed()).isEmpty();
        }
    }

    @Test
    void a_file_that_is_numbered_for_sending_is_reported(@TempDir Path top) throws IOException {
        Path first = Files.createFile(top.resolve("a.txt"));
        Path second = Files.createFile(Files.createDirectory(top.resolve("y")).resolve("a.txt"));
        try (LocalContents contents = LocalContents.of(List.of(first, second))) {
            assertThat(contents.numberedEntries()).singleElement().asString().contains(second.toString(), "a (2).txt");
        }
    }

    private void link(String name, String target) throws IOException {
        Files.createSymbolicLink(folder.resolve(name), Path.of(target));
    }

    private static List<String> described(Contents contents) {
        return contents.listing().entries().stream()
                .map(entry -> entry.path() + (entry.isLink() ? " -> " + entry.link() : ""))
                .toList();
    }

    @Test
    void hidden_entries_reach_a_chosen_receiver_but_are_published_only_on_request() throws IOException {
        file(".top/song", "a");
        file(".top/.env", "b");
        file(".top/.git/config", "c");
        Path top = folder.resolve(".top");
        try (LocalContents plain = LocalContents.of(top);
                LocalContents asked = LocalContents.of(List.of(top), FolderWalk.DEFAULT.hidden(true))) {
            assertThat(paths(plain)).containsExactly(".env", ".git", ".git/config", "song");
            assertThat(described(plain.published())).containsExactly("song");
            assertThat(described(plain.acceptOmissions().published())).containsExactly("song");
            assertThat(described(asked.published())).isEqualTo(paths(plain));
        }
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void no_link_leads_out_of_the_folder_or_publishes_a_hidden_file() throws IOException {
        file("private/tax", "secret");
        file("music/.env", "token");
        link("music/file", "../private/tax");
        link("music/folder", folder.resolve("private").toString());
        link("music/chain", "folder/tax");
        link("music/alias", ".env");
        link("music/dangling", "nowhere");
        try (LocalContents contents = LocalContents.of(folder.resolve("music"))) {
            assertThat(described(contents)).containsExactly(".env", "alias -> .env");
            assertThat(contents.omissions()).hasSize(4);
            assertThat(described(contents.published())).isEmpty();
        }
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void followed_links_become_their_targets_and_a_cycle_ends() throws IOException {
        file("other/a", "1");
        file("top/b", "2");
        link("top/out", "../other");
        link("other/back", "../top");
        try (LocalContents contents =
                LocalContents.of(List.of(folder.resolve("top")), FolderWalk.DEFAULT.followLinks(true))) {
            assertThat(described(contents)).containsExactly("b", "out", "out/a", "out/back -> .");
            assertThat(all(contents)).isEqualTo("21");
            assertThat(contents.withoutLinks().omissions())
                    .singleElement()
                    .asString()
                    .startsWith("out/back (");
        }
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void following_links_does_not_publish_a_hidden_entry_of_the_folder() throws IOException {
        file("top/song", "a");
        file("top/.env", "token");
        file("top/.git/config", "password");
        link("top/alias", ".env");
        link("top/history", ".git");
        FolderWalk rules = FolderWalk.DEFAULT.followLinks(true);
        try (LocalContents contents = LocalContents.of(List.of(folder.resolve("top")), rules)) {
            assertThat(described(contents)).containsExactly("song");
            assertThat(contents.omissions()).hasSize(2);
        }
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void links_inside_the_folder_stay_links_or_become_copies() throws IOException {
        file("releases/v2/app", "new");
        file("z", "end");
        link("current", "releases/v2");
        link("latest", "current");
        try (LocalContents contents = LocalContents.of(folder)) {
            assertThat(described(contents)).contains("current -> releases/v2", "latest -> current");
            Contents copies = contents.withoutLinks();
            assertThat(described(copies)).startsWith("current", "current/app", "latest", "latest/app");
            assertThat(copies.omissions()).isEmpty();
            byte[] bytes = new byte[11];
            copies.read(1, bytes, 0, bytes.length);
            assertThat(bytes).asString(StandardCharsets.UTF_8).isEqualTo("ewnewnewend");
        }
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void a_link_that_replaces_a_listed_file_is_not_followed() throws IOException {
        file("tax", "secret");
        Path song = file("music/song", "melody");
        try (LocalContents contents = LocalContents.of(folder.resolve("music"))) {
            Files.delete(song);
            link("music/song", "../tax");
            assertThatThrownBy(() -> all(contents)).hasMessageContaining("cannot read");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"..", "../outside", "/etc", "up/../../outside"})
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void a_receiver_creates_no_link_out_of_its_folder_and_writes_through_none(String target) throws IOException {
        Listing listing = new Listing(
                "copy",
                true,
                List.of(
                        new Listing.Entry("up", false, 0, 0, 0, "."),
                        new Listing.Entry("a", false, 0, 0, 0, target),
                        new Listing.Entry("a/file", false, 1, 0, 0)));
        try (Store.Part part = DownloadFolder.of(folder, "copy").part(listing)) {
            part.write(0, new byte[] {'x'}, 0, 1);
            part.finish();
            assertThat(part.unsavedEntries()).singleElement().asString().contains("\"a\"");
        }
        try (Stream<Path> saved = Files.walk(folder)) {
            assertThat(saved.map(path -> folder.relativize(path).toString()))
                    .containsExactlyInAnyOrder("", "copy", "copy/up", "copy/a", "copy/a/file");
        }
    }
}

package dev.starling.internal.transfer.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.peer.PeerException;
import dev.starling.transfer.DownloadFolder;
import dev.starling.transfer.Listing;
import dev.starling.transfer.Store;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files that strangers give, on a disk of this machine. */
class DownloadFolderTest {
    private static final byte[] HELLO = "hello".getBytes(StandardCharsets.UTF_8);

    @TempDir
    private Path folder;

    private static Listing nest(String path) {
        return new Listing("nest", true, List.of(new Listing.Entry(path, false, HELLO.length, 0600, 1_000)));
    }

    private List<String> names() throws IOException {
        try (var all = Files.list(folder)) {
            return all.map(path -> path.getFileName().toString()).sorted().toList();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"/etc/passwd", "../../passwd", "a/../passwd", "C:\\Windows\\passwd", "pass\u0007wd", "  passwd "
            })
    void only_the_last_part_of_a_name_counts(String offered) {
        assertThat(DownloadFolder.of(folder, offered).target()).isEqualTo(folder.resolve("passwd"));
    }

    @Test
    void a_part_of_another_program_is_not_replaced() throws IOException {
        Path theirs = Files.writeString(folder.resolve("nest.part"), "half a film");
        assertThatThrownBy(() -> DownloadFolder.of(folder, "nest").part(nest("a")))
                .hasMessageContaining("nest.part exists but is not a partial download of Starling");
        assertThat(theirs).hasContent("half a film");
        assertThat(names()).containsExactly("nest.part");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ".", "..", "a/", "/", "\u0000"})
    void what_is_no_name_gets_one(String offered) {
        assertThat(DownloadFolder.of(folder, offered).target()).isEqualTo(folder.resolve("received"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"../out", "/out", "a/../../out", "a//b", "./out", "a/."})
    void a_path_leads_nowhere_else(String path) throws IOException {
        DownloadFolder store = DownloadFolder.of(folder, "nest");
        assertThatThrownBy(() -> store.part(nest(path)))
                .isInstanceOfSatisfying(
                        PeerException.class, e -> assertThat(e.code()).isEqualTo(PeerException.Code.STORAGE));
        assertThat(Files.exists(folder.resolve("out"))).isFalse();
        assertThat(Files.exists(folder.resolveSibling("out"))).isFalse();
    }

    @Test
    void a_long_name_keeps_its_beginning_and_its_ending() throws IOException {
        DownloadFolder to = DownloadFolder.of(folder, "\ud83c\udfb5".repeat(100) + ".ogg");
        assertThat(to.target()).isEqualTo(folder.resolve("\ud83c\udfb5".repeat(59) + ".ogg"));
        try (Store.Part part = to.part(Listing.file("any", 1, 0, 0))) {
            part.write(0, new byte[1], 0, 1);
            assertThat(part.finish()).isEqualTo(to.target().toString());
        }
        assertThat(DownloadFolder.of(folder, "a".repeat(65_000)).target()).isEqualTo(folder.resolve("a".repeat(240)));
    }

    @Test
    void a_file_takes_its_name_when_it_is_whole_with_mode_and_time() throws IOException {
        DownloadFolder store = DownloadFolder.of(folder, "nest");
        try (Store.Part part = store.part(nest("in/x.txt"))) {
            part.write(0, HELLO, 0, HELLO.length);
            part.markComplete(0);
            assertThat(names()).containsExactly("nest.part", "nest.part.has");
            part.finish();
        }
        Path file = folder.resolve("nest/in/x.txt");
        assertThat(file).hasBinaryContent(HELLO);
        if (!OS.WINDOWS.isCurrentOs()) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                    .isEqualTo("rw-------");
        }
        assertThat(Files.getLastModifiedTime(file).toMillis()).isEqualTo(1_000);
        assertThat(names()).containsExactly("nest");
    }

    @Test
    void an_attempt_goes_on_where_the_last_one_ended() {
        Listing film = Listing.file("film", 3 << 20, 0, 0);
        try (Store.Part part = DownloadFolder.of(folder, "film").part(film)) {
            part.write(1 << 20, new byte[1 << 20], 0, 1 << 20);
            part.markComplete(1);
        }
        try (Store.Part part = DownloadFolder.of(folder, "film").part(film)) {
            assertThat(part.present().stream()).containsExactly(1);
        }
        assertThatThrownBy(() -> DownloadFolder.of(folder, "film").part(Listing.file("film", 5 << 20, 0, 0)))
                .hasMessageContaining("film.part belongs to another download");
        try (Store.Part part = DownloadFolder.of(folder, "film").part(film)) {
            assertThat(part.present().stream()).containsExactly(1);
        }
    }

    @Test
    void pieces_that_padding_makes_are_remembered_as_well() {
        Listing two = new Listing(
                "two",
                true,
                List.of(new Listing.Entry("a", false, 1, 0, 0), new Listing.Entry("b", false, 1 << 20, 0, 0)));
        try (Store.Part part = DownloadFolder.of(folder, "two").part(two, 1 << 20)) {
            part.write(0, HELLO, 0, 1);
            part.markComplete(2);
        }
        try (Store.Part part = DownloadFolder.of(folder, "two").part(two, 1 << 20)) {
            assertThat(part.present().stream()).containsExactly(2);
        }
    }

    @Test
    void two_do_not_write_into_the_same_files() throws IOException {
        Listing film = Listing.file("film", 3 << 20, 0, 0);
        try (Store.Part part = DownloadFolder.of(folder, "film").part(film)) {
            part.write(0, HELLO, 0, HELLO.length);
            part.markComplete(0);
            assertThatThrownBy(() -> DownloadFolder.of(folder, "film").part(film))
                    .isInstanceOf(PeerException.class)
                    .hasMessageContaining("film.part is being written by another program");
        }
        try (Store.Part part = DownloadFolder.of(folder, "film").part(film)) {
            assertThat(part.present().stream()).containsExactly(0);
        }
    }

    @Test
    void an_attempt_that_got_nothing_leaves_nothing() throws IOException {
        DownloadFolder.of(folder, "film").part(Listing.file("film", 1, 0, 0)).close();
        assertThat(names()).isEmpty();
    }

    @Test
    void a_folder_that_is_missing_is_named() {
        Path missing = folder.resolve("missing");
        assertThatThrownBy(() -> DownloadFolder.of(missing, "film").part(Listing.file("film", 1, 0, 0)))
                .hasMessage("there is no folder " + missing + "; create it, or save somewhere else");
    }

    @Test
    void nothing_that_exists_is_replaced() throws IOException {
        Files.write(folder.resolve("film.mkv"), HELLO);
        DownloadFolder store = DownloadFolder.of(folder, "film.mkv");
        assertThat(store.exists()).isTrue();
        assertThatThrownBy(() -> store.part(Listing.file("film.mkv", 1, 0, 0))).hasMessageContaining("not replaced");
        assertThat(store.withUnusedName().target()).isEqualTo(folder.resolve("film (2).mkv"));
        assertThat(folder.resolve("film.mkv")).hasBinaryContent(HELLO);
    }

    private byte[] zip(String name) throws IOException {
        Path file = folder.resolveSibling(folder.getFileName() + ".zip");
        try (OutputStream out = Files.newOutputStream(file);
                ZipOutputStream zip = new ZipOutputStream(out)) {
            zip.putNextEntry(new ZipEntry(name));
            zip.write(HELLO);
            zip.closeEntry();
        }
        byte[] bytes = Files.readAllBytes(file);
        Files.delete(file);
        return bytes;
    }

    private String unpack(byte[] zip, long contentBytes) {
        try (Store.Part part = DownloadFolder.of(folder, "nest").zipped("nest", zip.length, contentBytes)) {
            part.write(0, zip, 0, zip.length);
            return part.finish();
        }
    }

    @Test
    void a_folder_that_comes_as_a_zip_file_is_unpacked() throws IOException {
        assertThat(unpack(zip("in/x.txt"), HELLO.length))
                .isEqualTo(folder.resolve("nest").toString());
        assertThat(folder.resolve("nest/in/x.txt")).hasBinaryContent(HELLO);
        assertThat(names()).containsExactly("nest");
    }

    @Test
    void a_zip_file_that_leads_out_of_the_folder_is_refused() throws IOException {
        byte[] zip = zip("../out.txt");
        assertThatThrownBy(() -> unpack(zip, HELLO.length)).isInstanceOf(PeerException.class);
        assertThat(Files.exists(folder.resolve("out.txt"))).isFalse();
    }

    @Test
    void a_part_that_has_lost_the_zeros_at_its_end_gets_them_back() throws IOException {
        byte[] content = {1, 2, 0, 0};
        Listing listing = Listing.file("image", content.length, 0, 0);
        try (Store.Part part = DownloadFolder.of(folder, "image").part(listing)) {
            part.write(0, content, 0, 2);
            part.markComplete(0);
        }
        try (Store.Part part = DownloadFolder.of(folder, "image").part(listing)) {
            part.finish();
        }
        assertThat(folder.resolve("image")).hasBinaryContent(content);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void what_was_appended_to_a_part_between_two_attempts_is_not_in_the_file(boolean recorded) throws IOException {
        try (Store.Part part = DownloadFolder.of(folder, "nest").part(nest("a"))) {
            part.write(0, HELLO, 0, HELLO.length);
            if (recorded) {
                part.markComplete(0);
            }
        }
        Files.writeString(folder.resolve("nest.part/a"), "hello and more");
        try (Store.Part part = DownloadFolder.of(folder, "nest").part(nest("a"))) {
            part.write(0, HELLO, 0, HELLO.length);
            part.finish();
        }
        assertThat(folder.resolve("nest/a")).hasBinaryContent(HELLO);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, -86_400_000})
    void a_modification_time_at_or_before_1970_is_kept(long modifiedMs) throws IOException {
        Path target = folder.resolve("old");
        try (var part = DownloadFolder.at(target).part(Listing.file("old", HELLO.length, 0644, modifiedMs))) {
            part.folderMode(0);
            part.write(0, HELLO, 0, HELLO.length);
            part.finish();
        }

        assertThat(Files.getLastModifiedTime(target).toMillis()).isEqualTo(modifiedMs);
    }

    @Test
    void the_time_0_arrives_from_a_file_system_without_permissions() throws IOException {
        try (FileSystem plain = FileSystems.newFileSystem(folder.resolve("plain.zip"), Map.of("create", true))) {
            int mode = FilePermissions.listed(Files.write(plain.getPath("old"), HELLO), 0);
            try (Store.Part part = DownloadFolder.of(folder, "old").part(Listing.file("old", HELLO.length, mode, 0))) {
                part.folderMode(0);
                part.write(0, HELLO, 0, HELLO.length);
                part.finish();
            }
        }
        assertThat(Files.getLastModifiedTime(folder.resolve("old")).toMillis()).isZero();
    }
}

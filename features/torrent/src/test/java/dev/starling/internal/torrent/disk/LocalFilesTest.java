package dev.starling.internal.torrent.disk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.internal.transfer.disk.ChangeDetector;
import dev.starling.internal.transfer.disk.FilePermissions;
import dev.starling.internal.transfer.disk.LocalContents;
import dev.starling.transfer.DownloadFolder;
import dev.starling.transfer.Listing;
import dev.starling.transfer.Store;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Transfers leave the user's own files alone, and read and write the files that were meant. */
@EnabledOnOs(OS.LINUX)
class LocalFilesTest {
    @TempDir
    private Path folder;

    private static Listing.Entry file(String path, int bytes, int mode) {
        return new Listing.Entry(path, false, bytes, mode, 0);
    }

    private static List<String> changes(Store.Part part) {
        List<String> changes = new ArrayList<>();
        part.reportChanges(changes::add);
        return changes;
    }

    private static List<String> save(DownloadFolder store, Listing listing, String content) {
        try (Store.Part part = store.part(listing)) {
            part.write(0, content.getBytes(UTF_8), 0, content.length());
            part.finish();
            return changes(part);
        }
    }

    private List<String> saveZip(String name) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
            zip.putNextEntry(new ZipEntry(name));
            zip.write("theirs".getBytes(UTF_8));
        }
        try (Store.Part part = DownloadFolder.of(folder, "photos").zipped("photos", bytes.size(), 6)) {
            part.write(0, bytes.toByteArray(), 0, bytes.size());
            part.finish();
            return changes(part);
        }
    }

    @Test
    void a_zipped_folder_does_not_take_over_the_users_part_folder() throws IOException {
        Path mine = Files.writeString(
                Files.createDirectory(folder.resolve("photos.part")).resolve("a.txt"), "mine");
        assertThatThrownBy(() -> saveZip("a.txt"))
                .hasMessageContaining("photos.part exists but is not a partial download of Starling");
        assertThat(mine).hasContent("mine");
    }

    @Test
    void a_zipped_folder_is_saved_beside_the_users_zip_file_with_valid_names() throws IOException {
        Path mine = Files.writeString(folder.resolve("photos.zip"), "mine");
        assertThat(saveZip("x".repeat(300))).singleElement().asString().contains("is saved as");
        Path saved = folder.resolve("photos/" + "x".repeat(255));
        assertThat(saved).hasContent("theirs");
        assertThat(FilePermissions.of(saved)).isEqualTo(FilePermissions.of(mine));
        assertThat(mine).hasContent("mine");
    }

    @ParameterizedTest
    @ValueSource(strings = {"mine", "the user's own notes, in a file of 40 B."})
    void a_file_with_the_name_of_the_record_is_not_overwritten(String content) throws IOException {
        Path mine = Files.writeString(folder.resolve("x.part.has"), content);
        assertThatThrownBy(() -> save(DownloadFolder.of(folder, "x"), Listing.file("x", 1, 0, 0), "1"))
                .hasMessageContaining("x.part.has exists but is not a partial download of Starling");
        assertThat(mine).hasContent(content);
    }

    @Test
    void an_empty_record_does_not_make_the_users_part_replaceable() throws IOException {
        Files.createFile(folder.resolve("x.part.has"));
        Path mine = Files.writeString(folder.resolve("x.part"), "mine");
        assertThatThrownBy(() -> save(DownloadFolder.of(folder, "x"), Listing.file("x", 1, 0, 0), "1"))
                .hasMessageContaining("x.part exists but is not a partial download of Starling");
        assertThat(mine).hasContent("mine");
    }

    @Test
    void the_record_of_a_removed_part_is_reused() throws IOException {
        try (Store.Part part = DownloadFolder.of(folder, "x").part(Listing.file("x", 2, 0, 0))) {
            part.write(0, new byte[2], 0, 2);
            part.markComplete(0);
        }
        Files.delete(folder.resolve("x.part"));
        save(DownloadFolder.of(folder, "x"), Listing.file("x", 1, 0, 0), "1");
        assertThat(folder.resolve("x")).hasContent("1");
    }

    @Test
    void a_dangling_link_that_takes_the_name_meanwhile_is_not_replaced() throws IOException {
        try (Store.Part part = DownloadFolder.of(folder, "x").part(Listing.file("x", 0, 0, 0))) {
            Path link = Files.createSymbolicLink(folder.resolve("x"), Path.of("nowhere"));
            assertThatThrownBy(part::finish).hasMessageContaining("is not replaced");
            assertThat(link).isSymbolicLink();
        }
    }

    @Test
    void a_leading_dot_is_removed_unless_the_user_chose_the_name() {
        Listing listing = Listing.file(".bashrc", 1, 0, 0);
        assertThat(save(DownloadFolder.of(folder, ".bashrc"), listing, "1"))
                .containsExactly("\".bashrc\" is saved as \"bashrc\"");
        assertThat(folder.toFile().list()).containsExactly("bashrc");
        assertThat(save(DownloadFolder.at(folder.resolve(".bashrc")), listing, "2"))
                .isEmpty();
        assertThat(folder.resolve(".bashrc")).hasContent("2");
    }

    @ParameterizedTest
    @CsvSource({".notes,.notes,notes", "AC\\DC.mp3,DC.mp3,AC\\DC.mp3"})
    void a_part_under_the_name_of_an_earlier_release_is_resumed(String offered, String former, String now) {
        Listing listing = Listing.file(offered, 1, 0, 0);
        try (Store.Part part = DownloadFolder.at(folder.resolve(former)).part(listing)) {
            part.write(0, new byte[] {'1'}, 0, 1);
            part.markComplete(0);
        }
        try (Store.Part part = DownloadFolder.of(folder, offered).part(listing)) {
            assertThat(part.present().stream()).containsExactly(0);
            part.finish();
        }
        assertThat(folder.toFile().list()).containsExactly(now);
        assertThat(folder.resolve(now)).hasContent("1");
    }

    @Test
    void a_download_is_private_until_it_gets_the_senders_modes_less_the_umask() throws IOException {
        int allowed = FilePermissions.of(Files.createDirectory(folder.resolve("default")));
        try (Store.Part part =
                DownloadFolder.of(folder, "d").part(new Listing("d", true, List.of(file("a", 0, 0777))))) {
            part.folderMode(0750);
            assertThat(FilePermissions.of(folder.resolve("d.part"))).isEqualTo(0700);
            part.finish();
        }
        assertThat(FilePermissions.of(folder.resolve("d"))).isEqualTo(0750 & allowed);
        assertThat(FilePermissions.of(folder.resolve("d/a"))).isEqualTo(allowed);
        try (Store.Part part = DownloadFolder.of(folder, "key").part(Listing.file("key", 1, 0600, 0))) {
            part.write(0, new byte[1], 0, 1);
            assertThat(FilePermissions.of(folder.resolve("key.part"))).isEqualTo(0600);
        }
    }

    @Test
    void renamed_files_are_found_again_for_seeding() {
        Listing listing =
                new Listing("d", true, List.of(file("a", 1, 0), file("a", 1, 0), file("b".repeat(300), 1, 0)));
        assertThat(save(DownloadFolder.of(folder, "d"), listing, "123")).hasSize(2);
        byte[] read = new byte[3];
        try (Store.Part part = SeededFiles.of(folder.resolve("d"), listing, 1)) {
            part.read(0, read, 0, 3);
        }
        assertThat(read).asString(UTF_8).isEqualTo("123");
    }

    @Test
    void links_inside_the_folder_are_made_and_others_are_reported() {
        Listing listing = new Listing("d", true, List.of(file("v2", 1, 0), file("latest", 0, 0), file("out", 0, 0)));
        DownloadFolder store = DownloadFolder.of(folder, "d").withLinks(Map.of("latest", "v2", "out", "../secret"));
        assertThat(save(store, listing, "2")).singleElement().asString().startsWith("left out: the link \"out\"");
        assertThat(folder.resolve("d/latest")).isSymbolicLink().hasContent("2");
        assertThat(folder.resolve("d").toFile().list()).containsExactlyInAnyOrder("v2", "latest");
    }

    @Test
    void zeros_are_skipped_unless_they_replace_other_bytes() throws IOException {
        byte[] zeros = new byte[1 << 20];
        byte[] read = new byte[zeros.length];
        Arrays.fill(read, (byte) 1);
        try (Store.Part part = DownloadFolder.of(folder, "image").part(Listing.file("image", zeros.length, 0, 0))) {
            part.write(0, read, 0, 10);
            part.write(0, zeros, 0, zeros.length);
            assertThat(Files.size(folder.resolve("image.part"))).isEqualTo(256 << 10);
            part.read(0, read, 0, read.length);
            part.finish();
        }
        assertThat(Arrays.mismatch(read, zeros)).isEqualTo(-1);
        assertThat(Arrays.mismatch(Files.readAllBytes(folder.resolve("image")), zeros))
                .isEqualTo(-1);
    }

    @Test
    void the_parent_of_a_link_is_the_parent_of_its_target() throws IOException {
        Files.createSymbolicLink(folder.resolve("current"), Files.createDirectories(folder.resolve("v2/bin")));
        Files.writeString(folder.resolve("v2/notes"), "right");
        Files.writeString(folder.resolve("notes"), "wrong");
        byte[] read = new byte[5];
        try (LocalContents contents = LocalContents.of(folder.resolve("current/../notes"))) {
            contents.read(0, read, 0, 5);
        }
        assertThat(read).asString(UTF_8).isEqualTo("right");
        assertThat(DownloadFolder.at(folder.resolve("current/../new")).target())
                .isEqualTo(folder.toRealPath().resolve("v2/new"));
    }

    @Test
    void a_rewrite_that_keeps_size_and_time_is_noticed() throws IOException {
        Path file = Files.writeString(folder.resolve("source"), "old");
        FileTime modified = Files.getLastModifiedTime(file);
        Object changed = Files.getAttribute(file, "unix:ctime");
        ChangeDetector seeded = new ChangeDetector(List.of(file), () -> 0);
        try (LocalContents sent = LocalContents.of(file)) {
            // The kernel's clock for files advances in steps of some milliseconds.
            while (Files.getAttribute(file, "unix:ctime").equals(changed)) {
                Files.setLastModifiedTime(Files.writeString(file, "new"), modified);
            }
            assertThat(sent.changed()).contains("source");
        }
        assertThatThrownBy(() -> seeded.check(file)).hasMessageContaining("has changed since it was first read");
    }

    @Test
    void a_new_hard_link_does_not_stop_seeding() throws IOException {
        Path file = Files.writeString(folder.resolve("source"), "old");
        AtomicLong nowNs = new AtomicLong();
        ChangeDetector seeded = new ChangeDetector(List.of(file), () -> nowNs.addAndGet(1_000_000_000));
        Files.createLink(folder.resolve("library"), file);
        seeded.check(file);
        Files.writeString(file, "longer");
        assertThatThrownBy(() -> seeded.check(file)).hasMessageContaining("has changed since it was first read");
    }
}

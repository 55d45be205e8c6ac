package dev.starling.internal.store.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Writes and syncs of paths that are not ordinary, writable files. */
@DisabledOnOs(OS.WINDOWS)
class UnusualTargetsTest {
    private static final byte[] CONTENT = {'x'};

    private final Path folder;
    private final Path file;

    UnusualTargetsTest(@TempDir Path folder) {
        this.folder = folder;
        file = folder.resolve("file");
    }

    @Test
    void a_device_is_told_apart_from_a_file_a_folder_and_a_free_name() throws IOException {
        assertThat(StagedFile.isPipeOrDevice(Path.of("/dev/null"))).isTrue();
        assertThat(StagedFile.isPipeOrDevice(folder)).isFalse();
        assertThat(StagedFile.isPipeOrDevice(file)).isFalse();
        assertThat(StagedFile.isPipeOrDevice(Files.createFile(file))).isFalse();
    }

    @Test
    void a_folder_is_not_replaced_and_a_missing_one_is_not_created() {
        assertThatIOException()
                .isThrownBy(() -> StagedFile.replace(folder, CONTENT, StagedFile.Access.DEFAULT))
                .withMessageContaining("it is a folder");
        assertThatIOException()
                .isThrownBy(() -> StagedFile.create(file.resolve("below"), CONTENT, StagedFile.Access.DEFAULT));
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void a_link_to_itself_is_refused() throws IOException {
        Files.createSymbolicLink(file, file);
        assertThatIOException()
                .isThrownBy(() -> StagedFile.replaceTarget(file, CONTENT, StagedFile.Access.DEFAULT))
                .withMessageContaining("leads to itself");
    }

    @Test
    void a_published_file_can_no_longer_be_changed_through_its_stream() throws IOException {
        try (StagedFile staged = new StagedFile(file, StagedFile.Access.DEFAULT)) {
            staged.output().write(CONTENT);
            staged.publishNew();
            assertThatIOException().isThrownBy(() -> staged.output().write(CONTENT));
        }
        assertThat(file).hasContent("x");
    }

    @Test
    void a_read_only_file_can_be_synced() throws IOException {
        Files.setPosixFilePermissions(Files.createFile(file), PosixFilePermissions.fromString("r--------"));
        assertThatCode(() -> FileSync.file(file)).doesNotThrowAnyException();
    }

    @Test
    void an_unreadable_file_and_a_missing_folder_do_not_fail_a_sync() throws IOException {
        Files.setPosixFilePermissions(Files.createFile(file), PosixFilePermissions.fromString("---------"));
        assertThatCode(() -> FileSync.tree(folder)).doesNotThrowAnyException();
        assertThatCode(() -> FileSync.folder(folder.resolve("missing"))).doesNotThrowAnyException();
    }
}

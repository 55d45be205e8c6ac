package dev.starling.internal.store.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class StagedFileTest {
    private final Path folder;
    private final Path file;

    StagedFileTest(@TempDir Path folder) {
        this.folder = folder;
        file = folder.resolve("result");
    }

    @Test
    void a_file_has_no_name_until_it_is_complete_and_a_failure_leaves_nothing() throws IOException {
        try (StagedFile staged = new StagedFile(file, StagedFile.Access.DEFAULT)) {
            staged.output().write(1);
            assertThat(file).doesNotExist();
        }
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void a_new_file_never_replaces_one_that_appeared_in_the_meantime() throws IOException {
        try (StagedFile staged = new StagedFile(file, StagedFile.Access.DEFAULT)) {
            Files.writeString(file, "theirs");
            assertThatThrownBy(staged::publishNew).isInstanceOf(FileAlreadyExistsException.class);
        }
        assertThat(file).hasContent("theirs");
    }

    @Test
    void the_next_write_removes_what_a_killed_process_left_and_nothing_else() throws IOException {
        Files.createFile(folder.resolve(".starling-0123456789abcdef.lock"));
        Files.createDirectories(folder.resolve(".starling-0123456789abcdef.tmp/inner"));
        Files.createFile(folder.resolve(".starling-notes.lock"));
        StagedFile.create(file, new byte[1], StagedFile.Access.DEFAULT);
        assertThat(folder.toFile().list()).containsOnly("result", ".starling-notes.lock");
    }

    @Test
    void a_temporary_file_that_is_in_use_is_not_removed() throws IOException {
        Path live = Files.createFile(folder.resolve(".starling-0123456789abcdef.tmp"));
        Path lock = Files.createFile(folder.resolve(".starling-0123456789abcdef.lock"));
        try (FileChannel holder = FileChannel.open(lock, StandardOpenOption.WRITE)) {
            holder.lock();
            StagedFile.create(file, new byte[1], StagedFile.Access.DEFAULT);
        }
        assertThat(live).exists();
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "it has no POSIX permissions")
    void a_replaced_file_keeps_its_permissions_unless_it_becomes_secret() throws IOException {
        Files.setPosixFilePermissions(Files.createFile(file), PosixFilePermissions.fromString("rw-rw-r--"));
        StagedFile.replace(file, new byte[1], StagedFile.Access.DEFAULT);
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-rw-r--"));
        StagedFile.replace(file, new byte[1], StagedFile.Access.OWNER_ONLY);
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "symbolic links need a privilege")
    void a_link_is_followed_only_on_request() throws IOException {
        Path other = folder.resolve("other");
        Files.createSymbolicLink(file, other);
        StagedFile.replaceTarget(file, new byte[1], StagedFile.Access.DEFAULT);
        assertThat(file).isSymbolicLink();
        StagedFile.replace(file, new byte[2], StagedFile.Access.OWNER_ONLY);
        assertThat(file).hasSize(2);
        assertThat(other).hasSize(1);
    }
}

package dev.starling.internal.store.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows does not move a folder with an open file")
class FolderLockTest {
    private static final int IN_USE = 3;

    @Test
    void a_lock_that_cannot_be_examined_does_not_count_as_removed(@TempDir Path parent) throws IOException {
        Path folder = Files.createDirectory(parent.resolve("state"));
        try (FolderLock lock = FolderLock.acquire(folder)) {
            Path moved = Files.move(folder, parent.resolve("moved"));
            assertThat(lock.isIntact()).isFalse();

            Files.createSymbolicLink(folder, folder);
            assertThatIOException().isThrownBy(lock::isIntact);

            Files.delete(folder);
            Files.move(moved, folder);
            assertThat(lock.isIntact()).isTrue();
        }
    }

    /** Tries to lock the folder that its argument names, and exits with {@link #IN_USE} if it is refused. */
    static final class SecondProcess {
        private SecondProcess() {}

        public static void main(String[] arguments) throws IOException {
            try {
                FolderLock.acquire(Path.of(arguments[0])).close();
            } catch (PeerException inUse) {
                System.exit(IN_USE);
            }
        }
    }

    private static int lockInAnotherProcess(Path folder) throws Exception {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        SecondProcess.class.getName(),
                        folder.toString())
                .inheritIO()
                .start()
                .waitFor();
    }

    @Test
    @Tag("system")
    void a_backup_leaves_the_folder_locked_and_its_copy_free(@TempDir Path folder, @TempDir Path backup)
            throws Exception {
        try (FolderLock lock = FolderLock.acquire(folder)) {
            Files.copy(folder.resolve("lock"), backup.resolve("lock"));
            assertThat(lockInAnotherProcess(folder)).isEqualTo(IN_USE);
            assertThat(lockInAnotherProcess(backup)).isZero();
            lock.requireClaim();
        }
        assertThat(lockInAnotherProcess(folder)).isZero();
    }

    @Test
    void a_holder_notices_that_another_process_has_taken_the_folder(@TempDir Path folder) throws IOException {
        try (FolderLock lock = FolderLock.acquire(folder)) {
            Files.writeString(folder.resolve("lock"), "7\n");
            assertThatIOException().isThrownBy(lock::requireClaim);
        }
    }
}

package dev.starling.internal.store.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LockedFileTest {
    private static final int IN_USE = 3;

    /** Exits with {@link #IN_USE} if the file that its argument names is locked. */
    static final class SecondProcess {
        private SecondProcess() {}

        public static void main(String[] arguments) throws IOException {
            System.exit(LockedFile.tryLock(Path.of(arguments[0])).isEmpty() ? IN_USE : 0);
        }
    }

    private static int lockInAnotherProcess(Path file) throws IOException, InterruptedException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        SecondProcess.class.getName(),
                        file.toString())
                .inheritIO()
                .start()
                .waitFor();
    }

    @Test
    @Tag("system")
    void a_refused_attempt_in_the_same_process_does_not_release_the_lock(@TempDir Path folder)
            throws IOException, InterruptedException {
        Path file = folder.resolve("lock");
        try (LockedFile lock = LockedFile.tryLock(file).orElseThrow()) {
            assertThat(LockedFile.tryLock(folder.resolve(".").resolve("lock"))).isEmpty();
            assertThat(lockInAnotherProcess(file)).isEqualTo(IN_USE);
            assertThat(lock.isIntact()).isTrue();
        }
        assertThat(lockInAnotherProcess(file)).isZero();
    }

    @Test
    void a_lock_whose_channel_is_closed_can_be_taken_again_and_its_close_leaves_the_new_one(@TempDir Path folder)
            throws IOException {
        Path file = folder.resolve("lock");
        LockedFile first = LockedFile.tryLock(file).orElseThrow();
        first.channel().close();
        assertThat(first.isIntact()).isFalse();
        try (LockedFile second = LockedFile.tryLock(file).orElseThrow()) {
            first.close();
            assertThat(LockedFile.isHeldByThisProcess(file)).isTrue();
            assertThat(second.isIntact()).isTrue();
        }
    }
}

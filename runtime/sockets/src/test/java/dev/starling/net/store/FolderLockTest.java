package dev.starling.net.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows does not move a folder with an open file")
class FolderLockTest {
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
}

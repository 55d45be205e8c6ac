package dev.starling.node.profile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows does not move a folder with an open file")
class LockFileTest {
    @Test
    void a_role_is_kept_while_its_lock_cannot_be_examined(@TempDir Path home) throws IOException {
        UserFolders folders = UserFolders.required(Map.of(UserFolders.HOME_VARIABLE, home.toString()));
        try (RunningCommands holder = new RunningCommands(folders);
                RunningCommands rival = new RunningCommands(folders)) {
            assertThat(holder.claim("up")).isTrue();
            Path moved = Files.move(folders.running(), home.resolve("moved"));
            Files.createSymbolicLink(folders.running(), folders.running());

            assertThatThrownBy(holder::restore).isInstanceOf(PeerException.class);

            Files.delete(folders.running());
            Files.move(moved, folders.running());
            assertThat(rival.claim("up")).isFalse();
            holder.restore();
        }
    }

    @Test
    void the_lock_of_a_deleted_or_replaced_file_is_not_intact(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("up.lock");
        try (LockFile lock = LockFile.lock(file)) {
            assertThat(lock.isIntact()).isTrue();
            Files.delete(file);
            assertThat(lock.isIntact()).isFalse();
            Files.createFile(file);
            assertThat(lock.isIntact()).isFalse();
        }
    }
}

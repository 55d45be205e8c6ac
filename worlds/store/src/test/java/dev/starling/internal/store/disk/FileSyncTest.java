package dev.starling.internal.store.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class FileSyncTest {
    @Test
    void the_failure_of_one_of_many_parallel_syncs_is_reported(@TempDir Path folder) throws IOException {
        List<Path> files = new ArrayList<>();
        for (int number = 0; number < 40; number++) {
            files.add(Files.createFile(folder.resolve("file" + number)));
        }
        FileSync.all(files);
        Files.delete(files.get(17));
        assertThatThrownBy(() -> FileSync.all(files)).isInstanceOf(NoSuchFileException.class);
    }

    @Test
    void an_error_of_the_disk_is_recognized_in_any_language() {
        assertThat(FileSync.meansUnsupported(new IOException("Eingabe-/Ausgabefehler")))
                .isFalse();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void a_file_system_that_cannot_sync_folders_is_not_an_error() {
        assertThatCode(() -> FileSync.folder(Path.of("/proc"))).doesNotThrowAnyException();
    }
}

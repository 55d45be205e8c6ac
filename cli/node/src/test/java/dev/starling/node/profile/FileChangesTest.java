package dev.starling.node.profile;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class FileChangesTest {
    @Test
    void a_version_is_reported_until_it_has_been_applied(@TempDir Path folder) throws IOException {
        FileChanges changes = new FileChanges(Optional.of(Files.createFile(folder.resolve("file"))));
        assertThat(List.of(changes.poll(), changes.poll(), changes.poll())).containsExactly(false, true, true);
        changes.applied();
        assertThat(changes.poll()).isFalse();
    }
}

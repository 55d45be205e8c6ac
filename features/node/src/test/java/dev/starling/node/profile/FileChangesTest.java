package dev.starling.node.profile;

import java.nio.file.Files;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import java.util.Optional;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.Test;
import static org.assertj.core.api.Assertions.assertThat;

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

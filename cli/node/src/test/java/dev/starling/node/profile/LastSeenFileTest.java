package dev.starling.node.profile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.encoding.PeerId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LastSeenFileTest {
    private static final PeerId CONTACT = PeerId.parse("12D3KooWBtg3aaRMjxwedh83aGiUkwSxDwUZkzuJcfaqUmo7R3pq");

    @Test
    void entries_that_could_not_be_read_are_reported_and_survive_a_write(@TempDir Path home) throws IOException {
        UserFolders folders = new UserFolders(home, home);
        Path path = Files.createDirectories(folders.running().resolve("last-seen"));
        LastSeenFile file = new LastSeenFile(folders);
        assertThat(file.read()).isEmpty();
        assertThatThrownBy(() -> file.write(Map.of())).hasMessageContaining("cannot read");

        Files.delete(path);
        Files.writeString(path, CONTACT + " 7\n");
        file.write(Map.of());
        assertThat(file.read()).containsEntry(CONTACT, Instant.ofEpochSecond(7));
    }
}

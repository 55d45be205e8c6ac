package dev.starling.filesharing.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.sim.SimulatedWorld;
import dev.starling.transfer.Contents;
import dev.starling.transfer.Listing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SharedFilesTest {
    private static final class Song implements Contents {
        boolean rewritten;

        @Override
        public Listing listing() {
            return Listing.file("song.ogg", 20, 0, 0);
        }

        @Override
        public void read(long position, byte[] into, int offset, int length) {}

        @Override
        public Optional<String> changed() {
            return rewritten ? Optional.of("song.ogg") : Optional.empty();
        }

        @Override
        public void close() {}
    }

    @Test
    void an_upload_fails_when_its_file_is_rewritten() {
        Song song = new Song();
        List<String> events = new ArrayList<>();
        try (SimulatedWorld world = SimulatedWorld.seeded(1);
                SharedFiles files = new SharedFiles(world, song, events::add)) {
            files.read(1, 0, 10, bytes -> events.add("first half"), () -> events.add("failed"));
            world.run(Duration.ofSeconds(1));
            song.rewritten = true;
            files.read(1, 10, 10, bytes -> events.add("second half"), () -> events.add("failed"));
            world.run(Duration.ofSeconds(1));
        }

        assertThat(events)
                .containsExactly(
                        "first half",
                        "song.ogg has changed and is no longer uploaded; restart to share the new version",
                        "failed");
    }
}

package dev.starling.simulation;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.store.disk.FileSync;
import dev.starling.net.StateFolder;
import dev.starling.sim.SimulatedHost;
import dev.starling.sim.SimulatedWorld;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** A process that is killed between creating a folder and syncing its parent leaves a folder that exists, but is not durable. */
class UnsyncedFolderTest {
    private interface Use {
        void of(Path folder) throws IOException;
    }

    private static void assertSurvivesPowerCut(String entry, Use use) {
        for (int seed = 1; seed <= 16; seed++) {
            try (SimulatedWorld world = SimulatedWorld.seeded(seed)) {
                SimulatedHost host = world.newHost("desktop");
                Path folder = host.folder().resolve("unsynced");
                host.reorderDisk();
                host.spawn("program", () -> {
                    try {
                        use.of(Files.createDirectory(folder));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
                world.run(ofMillis(1));
                host.crash();
                assertThat(Files.exists(folder.resolve(entry)))
                        .as("%s exists with seed %d", entry, seed)
                        .isTrue();
            }
        }
    }

    @Test
    void folders_that_are_created_in_it_are_durable() {
        assertSurvivesPowerCut("a/b", folder -> FileSync.createFolders(folder.resolve("a/b")));
    }

    @Test
    void an_identity_that_is_stored_in_it_is_durable() {
        assertSurvivesPowerCut("identity", folder -> {
            try (StateFolder state = StateFolder.open(folder)) {
                state.identity();
            }
        });
    }
}

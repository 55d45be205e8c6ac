package dev.starling.node.inbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.starling.internal.store.disk.FileSync;
import dev.starling.sim.SimulatedHost;
import dev.starling.sim.SimulatedWorld;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class StagedTransferSyncTest {
    @Test
    void a_record_that_an_earlier_attempt_has_deleted_does_not_outlive_its_data() {
        for (int seed = 1; seed <= 32; seed++) {
            try (SimulatedWorld world = SimulatedWorld.seeded(seed)) {
                SimulatedHost host = world.newHost("desktop");
                host.reorderDisk();
                host.spawn("program", () -> assertDoesNotThrow(() -> discardAgain(host.folder())));
                world.run(Duration.ofMillis(1));
                host.crash();
                assertThat(Files.exists(host.folder().resolve("a/b/record"))).isFalse();
            }
        }
    }

    private static void discardAgain(Path root) throws IOException {
        Path folder = Files.createDirectories(root.resolve("a/b"));
        Files.writeString(folder.resolve("record"), "record");
        Files.writeString(folder.resolve("data"), "data");
        FileSync.tree(root);
        Files.delete(folder.resolve("record"));
        new StagedTransfer(folder).discard();
    }
}

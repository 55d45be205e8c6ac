package dev.starling.node.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.starling.internal.programs.local.LineLog;
import dev.starling.sim.SimulatedHost;
import dev.starling.sim.SimulatedWorld;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class LineLogSyncTest {
    @Test
    void a_line_that_an_earlier_process_has_failed_to_sync_survives_with_the_next_one() throws IOException {
        try (SimulatedWorld world = SimulatedWorld.seeded(1)) {
            SimulatedHost host = world.newHost("desktop");
            Path file = host.folder().resolve("log");
            host.spawn("earlier", () -> assertDoesNotThrow(() -> failToSync(host, file)));
            world.run(Duration.ofSeconds(2));
            host.spawn("next", () -> assertDoesNotThrow(() -> resume(file)));
            world.run(Duration.ofSeconds(1));
            host.crash();
            assertThat(Files.readAllLines(file)).containsExactly("first", "second");
        }
    }

    private static void failToSync(SimulatedHost host, Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            channel.write(UTF_8.encode("first\n"));
            host.failDisk(1, Duration.ofSeconds(1));
            assertThatIOException().isThrownBy(() -> channel.force(true));
        }
    }

    private static void resume(Path file) throws IOException {
        LineLog log = new LineLog(file);
        assertThat(log.lines()).containsExactly("first");
        log.add("second");
        log.sync();
    }
}

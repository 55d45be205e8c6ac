package dev.starling.simulation;

import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.starling.sim.SimulatedHost;
import dev.starling.sim.SimulatedWorld;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.function.Executable;

/** A host on which one process fails to sync a file, and a later one finds that file readable, although it is not on the disk. */
public final class FailedSync implements AutoCloseable {
    private final SimulatedWorld world;
    private final SimulatedHost host;

    public FailedSync() {
        this(1);
    }

    public FailedSync(long seed) {
        world = SimulatedWorld.seeded(seed);
        host = world.newHost("desktop");
    }

    public Path folder() {
        return host.folder();
    }

    /** Runs a program, and then kills its process. */
    public void run(Executable program) {
        host.spawn("program", () -> assertDoesNotThrow(program));
        world.run(Duration.ofSeconds(2));
        host.kill();
    }

    /** Drops the unsynced data of a file without Starling's notice. The disk then fails until the program has ended. */
    public void failToSync(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            host.failDisk(1, Duration.ofSeconds(1));
            assertThatIOException().isThrownBy(() -> channel.force(true));
        }
    }

    public void failHalfOfAllOperations() {
        host.failDisk(0.5, Duration.ofSeconds(1));
    }

    /** Cuts the power when the kernel has written all that it still holds as dirty. */
    public void cutPower() {
        world.run(Duration.ofMinutes(1));
        host.crash();
    }

    @Override
    public void close() {
        world.close();
    }
}

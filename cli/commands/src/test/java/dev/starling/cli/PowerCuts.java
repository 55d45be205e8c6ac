package dev.starling.cli;

import dev.starling.sim.SimulatedHost;
import dev.starling.sim.SimulatedWorld;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;

/** Cuts the power after a program has run on a disk that reorders changes to folders. */
public final class PowerCuts {
    /** An action on the host's folder. */
    public interface Use {
        void of(Path folder) throws IOException;
    }

    private PowerCuts() {}

    public static void check(Use before, Use after) throws IOException {
        for (int seed = 1; seed <= 32; seed++) {
            try (SimulatedWorld world = SimulatedWorld.seeded(seed)) {
                SimulatedHost host = world.newHost("desktop");
                host.reorderDisk();
                host.spawn("program", () -> {
                    try {
                        before.of(host.folder());
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
                world.run(Duration.ofMillis(1));
                host.crash();
                after.of(host.folder());
            }
        }
    }
}

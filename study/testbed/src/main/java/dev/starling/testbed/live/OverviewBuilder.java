package dev.starling.testbed.live;

import dev.starling.internal.simulator.Drop;
import dev.starling.internal.simulator.SimulatorAccess;
import dev.starling.peer.World;
import dev.starling.sim.Latency;
import dev.starling.sim.LinkModel;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testbed.MainJob;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Builds the {@link Overview} of a testbed. Only the driving thread uses this class. */
final class OverviewBuilder {
    private final World world;
    private final MainJob job;

    OverviewBuilder(World world, MainJob job) {
        this.world = world;
        this.job = job;
    }

    /**
     * Builds an overview.
     *
     * @param topology the last requested topology
     */
    Overview build(Overview.Clock clock, String topology) {
        MainJob.Picture picture = job.picture();
        return new Overview(
                world.elapsed().toNanos(),
                clock,
                picture.rows(),
                picture.links(),
                job.cuts(),
                drops(),
                picture.summary(),
                conditions(topology));
    }

    private Conditions conditions(String topology) {
        if (!(world instanceof SimulatedWorld simulated)) {
            return new Conditions(topology, 0, Duration.ZERO, Duration.ZERO);
        }
        LinkModel links = SimulatorAccess.simulator(simulated).links();
        return links.latency() instanceof Latency.Uniform(Duration min, Duration max)
                ? new Conditions(topology, links.loss(), min, max)
                : new Conditions(topology, links.loss(), Duration.ZERO, Duration.ZERO);
    }

    private Map<String, Long> drops() {
        Map<String, Long> drops = new TreeMap<>();
        if (world instanceof SimulatedWorld simulated) {
            for (Drop reason : Drop.values()) {
                long count = SimulatorAccess.simulator(simulated).drops(reason)
                        + SimulatorAccess.simulator(simulated).segmentsLost(reason);
                if (count > 0) {
                    drops.put(reason.name().toLowerCase(Locale.ROOT).replace('_', ' '), count);
                }
            }
        }
        return drops;
    }
}

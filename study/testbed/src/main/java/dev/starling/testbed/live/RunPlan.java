package dev.starling.testbed.live;

import dev.starling.testbed.MainJob;
import dev.starling.testbed.Topology;
import java.util.List;

/**
 * The initial settings of a run and its timed commands. In virtual time, the same plan gives the same run; on real
 * sockets, it gives the same commands at the same times. Its file format is
 * {@link dev.starling.testbed.scenario.Recording}.
 *
 * @param controls the commands in order
 */
public record RunPlan(
        boolean simulated,
        long seed,
        int peers,
        Topology topology,
        MainJob.Transport transport,
        List<Moment> controls) {
    /** The maximum number of commands stored for a run. */
    public static final int CONTROLS_MAX = 10_000;

    /** Copies the list of commands. */
    public RunPlan {
        controls = List.copyOf(controls);
    }

    /** Returns a copy with another seed and no commands. */
    public RunPlan from(long otherSeed) {
        return new RunPlan(simulated, otherSeed, peers, topology, transport, List.of());
    }

    /** Returns the command line that starts this run, without its commands. */
    public String command() {
        return "./starling testbed" + (simulated ? " --simulated" : "") + " --seed " + seed + " --peers " + peers
                + " --topology " + topology + (transport == MainJob.Transport.UDP ? "" : " --transport " + transport);
    }
}

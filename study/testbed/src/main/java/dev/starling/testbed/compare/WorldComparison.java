package dev.starling.testbed.compare;

import dev.starling.internal.core.util.Statistics;
import dev.starling.internal.simulator.SimulatorAccess;
import dev.starling.peer.World;
import dev.starling.sim.Latency;
import dev.starling.sim.LinkModel;
import dev.starling.sim.Rule;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testbed.MainJob;
import dev.starling.testbed.Progress;
import java.time.Duration;
import java.util.List;

/**
 * Compares the main job's publications among real peers with those among simulated peers on the same network.
 *
 * <p>Each pair of peers has a fixed one-way latency from {@link #NEAREST} to {@link #FARTHEST}, derived from the seed.
 * The real peers share one machine and delay incoming data by that amount; the simulator applies it as link latency.
 * The overhead of the real machine (kernel, scheduling, encryption, other programs) is measured during a warm-up, as
 * each message's time beyond its network trips, whose number is taken from the simulated warm-up. Each simulated trip
 * is then extended by a random sample of that overhead. Further publications are compared by the percentiles of the
 * time from publication to delivery, over any number of hops.
 *
 * @param added the samples of the real machine's overhead per trip, in nanoseconds, ascending
 */
public record WorldComparison(WorldRun real, WorldRun simulated, long[] added) {
    /** The allowed difference between percentiles, as a fraction of the real one. */
    public static final double TOLERANCE = 0.10;

    /** The percentiles that are compared. */
    public static final List<Integer> PERCENTILES = List.of(10, 25, 50, 75, 90);

    /** The minimum one-way latency between two peers. */
    public static final Duration NEAREST = Duration.ofMillis(40);

    /** The maximum one-way latency between two peers. */
    public static final Duration FARTHEST = Duration.ofMillis(160);

    private static final int WARM_UP = 20;

    /** Runs the job in both worlds. The caller closes the real world. */
    public static WorldComparison run(World realWorld, MainJob.Settings settings, int publications, Progress progress) {
        return run(realWorld, settings, WARM_UP, publications, progress);
    }

    /**
     * Runs the comparison.
     *
     * @param warmUp the number of publications before the compared ones, at least 1
     */
    static WorldComparison run(
            World realWorld, MainJob.Settings settings, int warmUp, int publications, Progress progress) {
        PairDelays delays = new PairDelays(settings.seed(), NEAREST, FARTHEST);
        WorldRun.Plan plan = new WorldRun.Plan(settings.withoutBanks(), warmUp, publications, delays);
        WorldRun real = WorldRun.of(new DelayedWorld(realWorld, delays), plan, progress, carried -> {});
        // The overhead is zero until the simulated warm-up ends. Only the driving thread uses this array.
        long[][] added = {new long[1]};
        try (SimulatedWorld world = SimulatedWorld.seeded(settings.seed())) {
            // Every simulated peer has its own site, and the sites are numbered like the peers.
            world.links(LinkModel.DEFAULT.latency(new Latency.Fixed(Duration.ZERO)));
            SimulatorAccess.simulator(world).add((Rule) passing -> {
                long[] draws = added[0];
                return new Rule.Verdict.Delay(Duration.ofNanos(delays.delayNs(passing.fromSite(), passing.toSite())
                        + draws[passing.faults().nextInt(draws.length)]));
            });
            WorldRun simulated = WorldRun.of(
                    world,
                    plan.listeningAt("0.0.0.0"),
                    progress,
                    carried -> added[0] = addedNs(real.carried(), trips(carried)));
            return new WorldComparison(real, simulated, added[0]);
        }
    }

    /**
     * Returns the number of one-way trips that a message needs: one as a datagram, and three on a new stream, whose
     * protocol is negotiated first.
     */
    private static int trips(List<WorldRun.Carried> carried) {
        double[] trips = carried.stream()
                .filter(message -> message.apartNs() > 0)
                .mapToDouble(message -> (double) message.tookNs() / message.apartNs())
                .sorted()
                .toArray();
        if (trips.length == 0) {
            throw new IllegalStateException("cannot measure the latency, because no message arrived"
                    + " during the warm-up; run it again on an idle machine");
        }
        return (int) Math.max(1, Math.round(trips[trips.length / 2]));
    }

    /** Returns the machine's overhead per trip for each message. */
    private static long[] addedNs(List<WorldRun.Carried> carried, int trips) {
        return carried.stream()
                .mapToLong(message -> Math.max(0, message.tookNs() / trips - message.apartNs()))
                .sorted()
                .toArray();
    }

    /** Returns the median overhead of the real machine per trip, in milliseconds. */
    public double addedMsP50() {
        return Statistics.quantile(added, 0.5) / 1e6;
    }

    /** Returns the 90th percentile of the real machine's overhead per trip, in milliseconds. */
    public double addedMsP90() {
        return Statistics.quantile(added, 0.9) / 1e6;
    }

    /** Returns the ratio of a simulated percentile to the real one. */
    public double ratio(int percentile) {
        return simulated.delayNs(percentile / 100.0) / real.delayNs(percentile / 100.0);
    }

    /** Returns the largest relative deviation of any compared percentile. */
    public double farthestOff() {
        return PERCENTILES.stream()
                .mapToDouble(percentile -> Math.abs(ratio(percentile) - 1))
                .max()
                .orElse(Double.NaN);
    }

    /** Returns whether every peer received every item in both worlds. */
    public boolean equalDeliveries() {
        return real.deliveries() == simulated.deliveries() && real.deliveries() == real.wanted();
    }

    /** Returns whether the deliveries are equal and all percentiles are within the tolerance. */
    public boolean holds() {
        return equalDeliveries() && farthestOff() <= TOLERANCE;
    }
}

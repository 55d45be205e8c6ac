package dev.starling.testbed.compare;

import dev.starling.internal.core.util.Statistics;
import dev.starling.peer.World;
import dev.starling.testbed.MainJob;
import dev.starling.testbed.Progress;
import dev.starling.testbed.observe.Observation;
import dev.starling.testbed.observe.Watch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * The publications and deliveries in one world.
 *
 * @param wanted the expected number of deliveries
 * @param deliveries the total number of deliveries to all peers
 * @param delaysNs the times from publication to delivery, ascending
 * @param carried the messages that carried the items of the warm-up
 */
public record WorldRun(
        boolean started, int published, int wanted, int deliveries, long[] delaysNs, List<Carried> carried) {
    /**
     * The timing of one message between two neighbours.
     *
     * @param tookNs the time from sending to receipt
     * @param apartNs the one-way latency between the two peers
     */
    public record Carried(long tookNs, long apartNs) {}

    /** The interval between publications, which lets the traffic of one end before the next starts. */
    private static final Duration PAUSE = Duration.ofMillis(100);

    /**
     * The parameters of a run.
     *
     * @param warmUp the number of publications that measure the machine's overhead and are not compared
     */
    record Plan(MainJob.Settings settings, int warmUp, int publications, PairDelays delays) {
        Plan listeningAt(String host) {
            MainJob.Settings other = new MainJob.Settings(
                    settings.transport(),
                    settings.peers(),
                    settings.topology(),
                    host,
                    settings.seed(),
                    settings.patience(),
                    settings.banks());
            return new Plan(other, warmUp, publications, delays);
        }

        /**
         * Returns a peer's index in the order of opening. The bootstrap nodes, which have negative numbers, come first.
         */
        int opened(int number) {
            int seeds = settings.transport() == MainJob.Transport.UDP ? 2 : 0;
            return number < 0 ? -1 - number : number + seeds;
        }
    }

    /** Collects the observations that the comparison needs. It is thread-safe. */
    private static final class Collector implements Watch {
        private final Plan plan;
        private final Map<String, Long> published = new HashMap<>();
        private final List<Long> delaysNs = new ArrayList<>();
        private final List<Carried> carried = new ArrayList<>();
        private long warmNs = Long.MAX_VALUE;

        Collector(Plan plan) {
            this.plan = plan;
        }

        @Override
        public synchronized void saw(Observation observation) {
            if (observation instanceof Observation.Published item) {
                published.put(item.item(), item.timeNs());
            } else if (observation instanceof Observation.Delivered item && published.containsKey(item.item())) {
                delaysNs.add(item.timeNs() - published.get(item.item()));
            } else if (observation instanceof Observation.Received(long timeNs, Observation.Sent sent)
                    && !sent.item().isEmpty()
                    && sent.timeNs() < warmNs) {
                long apartNs = plan.delays.delayNs(plan.opened(sent.from()), plan.opened(sent.to()));
                carried.add(new Carried(timeNs - sent.timeNs(), apartNs));
            }
        }

        /** Ends the warm-up: discards its publications and returns the messages that carried them. */
        synchronized List<Carried> begin(long nowNs) {
            warmNs = nowNs;
            published.clear();
            delaysNs.clear();
            return List.copyOf(carried);
        }

        synchronized WorldRun result(boolean started) {
            long[] delays =
                    delaysNs.stream().mapToLong(Long::longValue).sorted().toArray();
            return new WorldRun(
                    started,
                    plan.publications,
                    plan.publications * (plan.settings.peers() - 1),
                    delays.length,
                    delays,
                    List.copyOf(carried));
        }
    }

    /**
     * Publishes repeatedly from random peers, and waits each time until all peers have the item.
     *
     * @param warm receives the messages of the warm-up when it ends
     */
    static WorldRun of(World world, Plan plan, Progress progress, Consumer<List<Carried>> warm) {
        Collector collector = new Collector(plan);
        SplittableRandom random = new SplittableRandom(plan.settings.seed());
        int all = plan.warmUp + plan.publications;
        try (MainJob job = MainJob.of(world, plan.settings, progress, collector)) {
            boolean started = job.start();
            for (int i = 0; i < all; i++) {
                if (i == plan.warmUp) {
                    warm.accept(collector.begin(world.elapsed().toNanos()));
                }
                job.publish(random.nextInt(plan.settings.peers()), "item " + i);
                progress.at("publishing in the " + world.name() + " world", i + 1, all);
                world.sleep(PAUSE);
            }
            return collector.result(started);
        }
    }

    /** Returns the mean delay in nanoseconds. */
    public double meanNs() {
        double sum = 0;
        for (long delay : delaysNs) {
            sum += delay;
        }
        return delaysNs.length == 0 ? Double.NaN : sum / delaysNs.length;
    }

    /** Returns the delay quantile in nanoseconds for a fraction from 0 to 1. */
    public double delayNs(double share) {
        return Statistics.quantile(delaysNs, share);
    }
}

package dev.starling.lab.experiment;

import dev.starling.internal.core.util.Statistics;
import dev.starling.lab.OptionRange;
import dev.starling.lab.crowd.Crowd;
import dev.starling.lab.crowd.CrowdWatch;
import dev.starling.lab.crowd.Links;
import dev.starling.lab.crowd.RunSeeds;
import dev.starling.overlay.swarming.SwarmingCommand;
import dev.starling.overlay.swarming.SwarmingConfig;
import dev.starling.overlay.swarming.SwarmingEvent;
import dev.starling.overlay.swarming.SwarmingMachine;
import dev.starling.overlay.swarming.SwarmingMessage;
import java.time.Duration;
import java.util.Arrays;
import java.util.BitSet;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * Measures a swarm with free riders that downloads one file. Peers arrive all at once or gradually. Uplinks are equal,
 * and downlinks are unlimited. A peer that has completed the file uploads for {@code stayingSeconds} and then leaves;
 * the initial seeders stay. The outcome contains:
 *
 * <ul>
 *   <li>{@code contributorSeconds} and {@code riderSeconds}: the mean download time, with the percentiles {@code …P50}
 *       and {@code …P90}; peers that do not finish in time are excluded, and their fraction is {@code …Missing};
 *   <li>{@code handicap}: the download rate of contributors divided by that of free riders, until the first contributor
 *       finishes;
 *   <li>{@code contributorRate} and {@code riderRate}: those rates, in multiples of an uplink;
 *       {@code predictedHandicap}: 1 + s/(1 − φ), for tit-for-tat without seeders;
 *   <li>{@code firstPieces} and {@code lastPieces}: the mean time per piece in the first and last 5 % of a
 *       contributor's download, relative to the whole download;
 *   <li>{@code bound}: the seconds that all uplinks together need for all copies, which is a lower bound of the last
 *       completion time.
 * </ul>
 *
 * @param pieceSeconds the time to upload one piece
 * @param arrivals the Poisson arrival rate per second; 0 means that all peers arrive at once
 * @param headStart the fraction of pieces, chosen at random, that each peer has initially
 */
public record SwarmExperiment(
        int peers,
        int seeds,
        double freeRiders,
        SwarmingConfig config,
        double pieceSeconds,
        double headStart,
        int degree,
        int stayingSeconds,
        int limitSeconds,
        double arrivals)
        implements Experiment {
    private static final int TICKS_A_SECOND = 1000;
    private static final int STEP_TICKS = 1000;

    public SwarmExperiment {
        OptionRange.between("--peers", peers, 2, 100_000);
        OptionRange.between("--initial-seeds (fewer than --peers)", seeds, 0, peers - 1);
        OptionRange.fractionBelowOne("--free-riders", freeRiders);
        OptionRange.between("--piece-seconds", pieceSeconds, 0.001, 3600);
        OptionRange.fractionBelowOne("--head-start", headStart);
        OptionRange.atLeast("the number of neighbours", degree, 1);
        OptionRange.atLeast("--linger", stayingSeconds, 0);
        OptionRange.between("the time limit in seconds", limitSeconds, 1, 1_000_000);
        OptionRange.between("--arrivals", arrivals, 0, 1000);
    }

    /** Creates a swarm of a hundred peers with one seeder and 200 pieces that take one second each. */
    public static SwarmExperiment of(double freeRiders) {
        return new SwarmExperiment(100, 1, freeRiders, SwarmingConfig.DEFAULT, 1, 0, 30, 0, 20_000, 0);
    }

    /** Returns a copy with this protocol configuration. */
    public SwarmExperiment config(SwarmingConfig other) {
        return new SwarmExperiment(
                peers,
                seeds,
                freeRiders,
                other,
                pieceSeconds,
                headStart,
                degree,
                stayingSeconds,
                limitSeconds,
                arrivals);
    }

    /** Returns a copy with these numbers of peers and seeders and this head start. */
    public SwarmExperiment swarm(int count, int ofThemSeeds, double share) {
        return new SwarmExperiment(
                count,
                ofThemSeeds,
                freeRiders,
                config,
                pieceSeconds,
                share,
                degree,
                stayingSeconds,
                limitSeconds,
                arrivals);
    }

    /** Returns a copy in which peers arrive at this rate. */
    public SwarmExperiment arrivals(double perSecond) {
        return new SwarmExperiment(
                peers,
                seeds,
                freeRiders,
                config,
                pieceSeconds,
                headStart,
                degree,
                stayingSeconds,
                limitSeconds,
                perSecond);
    }

    @Override
    public Outcome run(long seed) {
        RunSeeds streams = new RunSeeds(seed);
        SplittableRandom random = streams.roles();
        // Peers are interchangeable, so the first ones are the seeders and the last ones the free riders.
        int riders = (int) Math.round((peers - seeds) * freeRiders);
        Tally tally = new Tally(peers, seeds, peers - riders, config.pieces());
        long pieceNs = Math.round(pieceSeconds * 1e9);
        Crowd<SwarmingMessage, SwarmingCommand, SwarmingEvent> crowd = new Crowd<>(
                streams,
                peers,
                Links.UNIT,
                p -> new SwarmingMachine(
                        config, Duration.ofNanos(pieceNs), p < peers - riders, beginning(p, random, tally)),
                tally);
        SwarmTracker tracker = new SwarmTracker(crowd, streams.topology(), degree, config.neighboursMax());
        int[] order = order(random);
        int next = 0;
        double nextAt = 0;
        for (int tick = STEP_TICKS; tick <= limitSeconds * TICKS_A_SECOND && tally.open > 0; tick += STEP_TICKS) {
            crowd.runTo(tick);
            while (next < peers && nextAt * TICKS_A_SECOND <= tick) {
                tally.cameAt[order[next]] = tick;
                tracker.join(order[next]);
                next++;
                nextAt += next <= seeds || arrivals == 0 ? 0 : -Math.log1p(-random.nextDouble()) / arrivals;
            }
            for (int peer = seeds; peer < peers; peer++) {
                int done = tally.doneAt[peer];
                if (done > 0 && done + stayingSeconds * TICKS_A_SECOND <= tick && crowd.alive(peer)) {
                    tracker.leave(peer);
                }
            }
        }
        return outcome(new Outcome(seed), tally, riders);
    }

    /** Returns the order of arrival: the seeders first, then the others in random order. */
    private int[] order(SplittableRandom random) {
        int[] order = new int[peers];
        Arrays.setAll(order, p -> p);
        for (int i = peers - 1; i > seeds; i--) {
            int j = seeds + random.nextInt(i - seeds + 1);
            int peer = order[i];
            order[i] = order[j];
            order[j] = peer;
        }
        return order;
    }

    private BitSet beginning(int peer, SplittableRandom random, Tally tally) {
        BitSet have = new BitSet();
        if (peer < seeds) {
            have.set(0, config.pieces());
        }
        for (int piece = 0; headStart > 0 && piece < config.pieces(); piece++) {
            if (random.nextDouble() < headStart) {
                have.set(piece);
            }
        }
        tally.had[peer] = have.cardinality();
        return have;
    }

    private Outcome outcome(Outcome outcome, Tally tally, int riders) {
        int first = peers - riders;
        double contributors = tally.rate(seeds, first) * pieceSeconds;
        double ridersRate = tally.rate(first, peers) * pieceSeconds;
        tally.put(outcome, "contributor", seeds, first);
        tally.put(outcome, "rider", first, peers);
        double lacking = 0;
        for (int peer = seeds; peer < peers; peer++) {
            lacking += config.pieces() - tally.had[peer];
        }
        return outcome.with("contributorRate", contributors)
                .with("riderRate", riders == 0 ? Double.NaN : ridersRate)
                .with("handicap", riders == 0 ? Double.NaN : contributors / ridersRate)
                .with("predictedHandicap", 1 + config.slots() / (1 - freeRiders))
                .with("firstPieces", tally.pace(true, seeds, first))
                .with("lastPieces", tally.pace(false, seeds, first))
                .with("bound", lacking * pieceSeconds / (peers - riders));
    }

    private static final class Tally implements CrowdWatch<SwarmingMessage, SwarmingEvent> {
        private final int seeds;
        private final int firstRider;
        private final int pieces;
        private final int[] had;
        private final int[] cameAt;
        private final int[] doneAt;
        private final int[] got;
        /** The ticks at which the first 5 % of a peer's pieces were complete and at which the last 5 % began. */
        private final int[] firstAt;

        private final int[] lastFrom;
        private int firstDoneAt;
        private int open;

        Tally(int peers, int seeds, int firstRider, int pieces) {
            this.seeds = seeds;
            this.firstRider = firstRider;
            this.pieces = pieces;
            had = new int[peers];
            cameAt = new int[peers];
            doneAt = new int[peers];
            got = new int[peers];
            firstAt = new int[peers];
            lastFrom = new int[peers];
            open = peers - seeds;
        }

        @Override
        public void sent(int from, int to, SwarmingMessage message) {}

        @Override
        public void event(int peer, int tick, SwarmingEvent event) {
            switch (event) {
                case SwarmingEvent.Got e -> {
                    if (firstDoneAt == 0) {
                        got[peer]++;
                    }
                    if (e.have() <= had[peer] + part(peer)) {
                        firstAt[peer] = tick;
                    }
                    if (e.have() <= pieces - part(peer)) {
                        lastFrom[peer] = tick;
                    }
                }
                case SwarmingEvent.Complete e -> {
                    doneAt[peer] = tick;
                    open--;
                    if (peer >= seeds && peer < firstRider && firstDoneAt == 0) {
                        firstDoneAt = tick;
                    }
                }
            }
        }

        private int part(int peer) {
            return Math.max(1, (pieces - had[peer]) / 20);
        }

        /** Returns the pieces per second until the first contributor finished. */
        double rate(int from, int to) {
            double sum = 0;
            for (int peer = from; peer < to; peer++) {
                sum += got[peer];
            }
            return sum / (to - from) / (firstDoneAt / (double) TICKS_A_SECOND);
        }

        double pace(boolean first, int from, int to) {
            double sum = 0;
            double all = 0;
            for (int peer = from; peer < to; peer++) {
                if (doneAt[peer] > 0) {
                    sum += (first ? firstAt[peer] - cameAt[peer] : doneAt[peer] - lastFrom[peer]) / (double) part(peer);
                    all += (doneAt[peer] - cameAt[peer]) / (double) (pieces - had[peer]);
                }
            }
            return sum / all;
        }

        void put(Outcome outcome, String name, int from, int to) {
            double[] seconds = IntStream.range(from, to)
                    .filter(peer -> doneAt[peer] > 0)
                    .mapToDouble(peer -> (doneAt[peer] - cameAt[peer]) / (double) TICKS_A_SECOND)
                    .sorted()
                    .toArray();
            outcome.with(name + "Seconds", Statistics.mean(seconds))
                    .with(name + "P50", Statistics.percentile(seconds, 50))
                    .with(name + "P90", Statistics.percentile(seconds, 90))
                    .with(name + "Missing", from == to ? Double.NaN : 1 - (double) seconds.length / (to - from));
        }
    }
}

package dev.starling.lab.simulations;

import dev.starling.internal.core.util.Statistics;
import dev.starling.lab.crowd.Crowd;
import dev.starling.lab.crowd.CrowdWatch;
import dev.starling.lab.crowd.Links;
import dev.starling.lab.crowd.RunSeeds;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Outcome;
import dev.starling.lab.experiment.Parameters;
import dev.starling.lab.experiment.Simulation;
import dev.starling.overlay.swarming.SwarmingCommand;
import dev.starling.overlay.swarming.SwarmingConfig;
import dev.starling.overlay.swarming.SwarmingEvent;
import dev.starling.overlay.swarming.SwarmingMachine;
import dev.starling.overlay.swarming.SwarmingMessage;
import java.time.Duration;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * Measures a swarm with free riders that downloads one file. Peers arrive all at once or gradually. Uplinks are equal,
 * and downlinks are unlimited. A peer that has completed the file uploads for {@code --linger} seconds and then leaves;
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
 */
public final class SwarmExperiment extends Simulation implements Experiment {
    private static final About ABOUT = new About(
            "Measure a BitTorrent-like swarm in which some peers upload nothing.",
            """
            Prints the mean download time of the peers that upload (contributorSeconds) and of those that do not \
            (riderSeconds), and the ratio of their download rates (handicap).
            """,
            List.of("--free-riders 0.3 --choking none"),
            """
            bound = Shortest possible time, s
            contributorMissing = Contributors: share unfinished
            contributorP50 = Contributors: median time, s
            contributorP90 = Contributors: 90th percentile, s
            contributorRate = Contributors: download rate, in uplinks
            contributorSeconds = Contributors: mean time, s
            firstPieces = Relative time of the first pieces
            handicap = Ratio of the two rates
            lastPieces = Relative time of the last pieces
            predictedHandicap = Predicted ratio
            riderMissing = Free riders: share unfinished
            riderP50 = Free riders: median time, s
            riderP90 = Free riders: 90th percentile, s
            riderRate = Free riders: download rate, in uplinks
            riderSeconds = Free riders: mean time, s
            """);

    private static final int TICKS_A_SECOND = 1000;
    private static final int STEP_TICKS = 1000;
    private static final int LIMIT_SECONDS = 20_000;
    private static final int DEGREE = 30;
    private static final SwarmingConfig USUAL = SwarmingConfig.DEFAULT;

    private enum Choking {
        TIT_FOR_TAT,
        NONE
    }

    private final int peers = parameters.peers(100, 2, 100_000);
    private final double freeRiders = parameters
            .share("--free-riders", 0.3)
            .below(1)
            .help("Fraction of the peers that download but upload nothing.");
    private final Choking choking = parameters
            .choice("--choking", Choking.TIT_FOR_TAT)
            .help(
                    "Where a peer uploads: tit-for-tat (to the peers that upload most to it), or none (to random peers).");
    private final SwarmingConfig.Selection selection = parameters
            .choice("--selection", USUAL.selection())
            .help("Which piece a peer requests next: rarest (the one that the fewest neighbours have) or random.");
    private final int pieces =
            parameters.integer("--pieces", USUAL.pieces()).between(1, 1 << 20).help("Number of pieces in the file.");
    private final int slots = parameters
            .integer("--slots", USUAL.slots())
            .between(1, 100)
            .help("Number of neighbours that a peer uploads to at once, besides one that is chosen at random.");
    private final int seeds = parameters
            .integer("--initial-seeds", 1)
            .atLeast(0)
            .below("--peers", peers)
            .help("Number of seeders that have the file from the start and stay.");
    private final double headStart = parameters
            .share("--head-start", 0.5)
            .below(1)
            .help("Fraction of the pieces, chosen at random, that each peer has at the start.");
    private final double pieceSeconds = parameters
            .number("--piece-seconds", 1)
            .between(0.001, 3600)
            .help("Seconds that a peer needs to upload one piece.");
    private final int stayingSeconds =
            parameters.integer("--linger", 0).atLeast(0).help("Seconds for which a finished peer keeps uploading.");
    private final double arrivals = parameters
            .number("--arrivals", 0)
            .between(0, 1000)
            .help("Mean number of peers that join per second; with 0, all join at once.");

    public SwarmExperiment(Parameters parameters) {
        super(parameters, ABOUT);
    }

    @Override
    public Outcome run(long seed) {
        RunSeeds streams = new RunSeeds(seed);
        SplittableRandom random = streams.roles();
        // Peers are interchangeable, so the first ones are the seeders and the last ones the free riders.
        int riders = (int) Math.round((peers - seeds) * freeRiders);
        Tally tally = new Tally(peers, seeds, peers - riders, pieces);
        SwarmingConfig config = new SwarmingConfig(
                pieces,
                slots,
                USUAL.rechokeEvery(),
                USUAL.optimisticRounds(),
                selection,
                choking == Choking.TIT_FOR_TAT,
                USUAL.neighboursMax());
        long pieceNs = Math.round(pieceSeconds * 1e9);
        Crowd<SwarmingMessage, SwarmingCommand, SwarmingEvent> crowd = new Crowd<>(
                streams,
                peers,
                Links.UNIT,
                p -> new SwarmingMachine(
                        config, Duration.ofNanos(pieceNs), p < peers - riders, beginning(p, random, tally)),
                tally);
        SwarmTracker tracker = new SwarmTracker(crowd, streams.topology(), DEGREE, config.neighboursMax());
        int[] order = order(random);
        int next = 0;
        double nextAt = 0;
        for (int tick = STEP_TICKS; tick <= LIMIT_SECONDS * TICKS_A_SECOND && tally.open > 0; tick += STEP_TICKS) {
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
            have.set(0, pieces);
        }
        for (int piece = 0; headStart > 0 && piece < pieces; piece++) {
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
            lacking += pieces - tally.had[peer];
        }
        return outcome.with("contributorRate", contributors)
                .with("riderRate", riders == 0 ? Double.NaN : ridersRate)
                .with("handicap", riders == 0 ? Double.NaN : contributors / ridersRate)
                .with("predictedHandicap", 1 + slots / (1 - freeRiders))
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

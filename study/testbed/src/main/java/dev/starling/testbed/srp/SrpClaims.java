package dev.starling.testbed.srp;

import static dev.starling.internal.core.util.Statistics.mean;
import static dev.starling.testbed.srp.Measurement.DOCUMENT;
import static dev.starling.testbed.srp.Measurement.OURS;
import static dev.starling.testbed.srp.Measurement.Target.NONE;
import static dev.starling.testbed.srp.Measurement.Target.atLeast;
import static dev.starling.testbed.srp.Measurement.Target.atMost;

import dev.starling.testbed.Progress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Runs the SRP experiments and compares their results with the claims. */
public final class SrpClaims {
    private static final int LARGER_RARER = 4;
    private static final int CHURN_RARER = 10;
    private static final int ATTACKS_RARER = 50;
    private static final int SIEGED = 32;
    private static final int[] HOSTILE_PERCENT = {20, 40, 60, 80};
    private static final int ABSENT_TIMES = 8;
    private static final int FLOCK_MAX = 1_000_000;
    private static final int PACKETS = 1000;

    private static final long FLOOD_BYTES = 20_000_000;
    private static final int CURVE_STEPS = 50;
    private static final double CURVE_S = 2;

    /** The experiments that can be run individually. */
    public enum Part {
        /** Message spreading, and the idle traffic. */
        SPREAD,
        CHURN,
        ABSENCE,
        LARGE,
        ATTACKS
    }

    /**
     * The experiments to run.
     *
     * @param peers the number of peers in the original experiment; the store-and-forward experiment uses eight times as
     *     many
     * @param runs the number of runs of the original experiment; more expensive ones get fewer
     * @param larger further network sizes for the spread and churn experiments
     * @param flooded the number of peers in the store-and-forward experiment with full caches
     */
    public record Plan(Set<Part> parts, int peers, List<Integer> larger, int flooded, long firstSeed, int runs) {
        private static final int PEERS_MIN = 8;
        /** The capacity of a bootstrap node's peer table. */
        private static final int PEERS_MAX = 16_384;

        public Plan {
            parts = Set.copyOf(parts);
            larger = List.copyOf(larger);
            IntStream.concat(IntStream.of(peers, flooded), larger.stream().mapToInt(size -> size))
                    .filter(size -> size < PEERS_MIN || size > PEERS_MAX)
                    .findFirst()
                    .ifPresent(size -> {
                        throw new IllegalArgumentException("--peers, --sizes and --flooded take " + PEERS_MIN + " to "
                                + PEERS_MAX + ", not " + size);
                    });
        }

        /** Returns the plan as command-line options. */
        String options() {
            return "--only "
                    + parts.stream()
                            .sorted()
                            .map(part -> part.name().toLowerCase(Locale.ROOT))
                            .collect(Collectors.joining(","))
                    + " --peers " + peers + " --sizes "
                    + sizes().stream().map(String::valueOf).collect(Collectors.joining(","))
                    + (parts.contains(Part.ABSENCE) ? " --flooded " + flooded : "") + " --runs " + runs + " --seed "
                    + firstSeed;
        }

        private List<Integer> sizes() {
            return IntStream.concat(IntStream.of(peers), larger.stream().mapToInt(size -> size))
                    .distinct()
                    .boxed()
                    .toList();
        }

        private int runsAt(int size) {
            return size <= peers ? runs : Math.max(1, runs * peers / size / LARGER_RARER);
        }
    }

    private final Plan plan;
    private final Progress progress;
    private final Consumer<Measurement> listener;
    private final List<Measurement> figures = new ArrayList<>();
    private final List<Plot> plots = new ArrayList<>();

    private SrpClaims(Plan plan, Progress progress, Consumer<Measurement> listener) {
        this.plan = plan;
        this.progress = progress;
        this.listener = listener;
    }

    /**
     * Runs a plan.
     *
     * @param listener receives each measurement as soon as it is known
     */
    public static ClaimsReport run(Plan plan, Progress progress, Consumer<Measurement> listener) {
        SrpClaims claims = new SrpClaims(plan, progress, listener);
        for (Part part : Part.values()) {
            if (plan.parts().contains(part)) {
                switch (part) {
                    case SPREAD -> claims.spread();
                    case CHURN -> claims.churn();
                    case ABSENCE -> claims.absence();
                    case LARGE -> claims.large();
                    case ATTACKS -> claims.attacks();
                }
            }
        }
        return new ClaimsReport(List.copyOf(claims.figures), List.copyOf(claims.plots));
    }

    /**
     * Spreads one message in a large network, with as many bootstrap nodes as it needs.
     *
     * @throws IllegalArgumentException for fewer than 8 peers or more than a million
     */
    public static void flock(int peers, long seed, Progress progress, Consumer<Measurement> listener) {
        if (peers < Plan.PEERS_MIN || peers > FLOCK_MAX) {
            throw new IllegalArgumentException(
                    "--flock takes " + Plan.PEERS_MIN + " to " + FLOCK_MAX + ", not " + peers);
        }
        LargeNetworkExperiment.Result result = LargeNetworkExperiment.run(peers, seed, progress);
        String at = among(peers);
        listener.accept(new Measurement(
                "flock-in-time", at + "delivered within 2.5 s", OURS, 100 * result.inTime(), "%", atLeast(99), 1));
        listener.accept(new Measurement(
                "flock-reached", at + "delivered within 5 s", OURS, 100 * result.reached(), "%", NONE, 1));
        listener.accept(
                new Measurement("flock-median", at + "median delivery time", OURS, result.medianS(), "s", NONE, 1));
    }

    /** Runs a series in parallel. The runs are independent, so the number of threads does not affect the results. */
    private <T> List<T> series(String step, int runs, LongFunction<T> run) {
        AtomicInteger done = new AtomicInteger();
        progress.at(step, 0, runs);
        return LongStream.range(plan.firstSeed(), plan.firstSeed() + runs)
                .parallel()
                .mapToObj(seed -> {
                    T result = run.apply(seed);
                    progress.at(step, done.incrementAndGet(), runs);
                    return result;
                })
                .toList();
    }

    private void report(
            String name, String what, String source, double value, String unit, Measurement.Target aim, int runs) {
        Measurement figure = new Measurement(name, what, source, value, unit, aim, runs);
        figures.add(figure);
        listener.accept(figure);
    }

    private static String among(int peers) {
        return Measurement.number(peers) + " peers: ";
    }

    private void spread() {
        List<Plot.Curve> curves = new ArrayList<>();
        List<SpreadExperiment.StableResult> smallest = List.of();
        for (int size : plan.sizes()) {
            int runs = plan.runsAt(size);
            List<SpreadExperiment.StableResult> all =
                    series(among(size) + "spreading", runs, seed -> SpreadExperiment.runWithoutChurn(size, seed));
            String at = among(size);
            double complete = 100 * mean(all, run -> run.inTime() == 1 ? 1 : 0);
            double idle = mean(all, SpreadExperiment.StableResult::idleDatagrams);
            report(
                    "complete-" + size,
                    at + "runs with complete delivery within 2.5 s",
                    DOCUMENT,
                    complete,
                    "%",
                    atLeast(99),
                    runs);
            report(
                    "last-" + size,
                    at + "time to the last delivery",
                    OURS,
                    mean(all, SpreadExperiment.StableResult::lastS),
                    "s",
                    atMost(1),
                    runs);
            double extra = mean(all, SpreadExperiment.StableResult::extraDatagrams);
            report("extra-" + size, at + "extra datagrams per peer and message", OURS, extra, "", atMost(3), runs);
            report("idle-" + size, at + "idle datagrams per peer and second", OURS, idle, "", atMost(2), runs);
            report(
                    "idle-bytes-" + size,
                    at + "idle bytes per peer and second",
                    OURS,
                    mean(all, SpreadExperiment.StableResult::idleBytes),
                    "B",
                    atMost(600),
                    runs);
            if (smallest.isEmpty()) {
                smallest = all;
            } else {
                double ratio = idle / mean(smallest, SpreadExperiment.StableResult::idleDatagrams);
                report(
                        "idle-ratio-" + size,
                        at + "idle traffic relative to " + plan.peers(),
                        OURS,
                        ratio,
                        "",
                        new Measurement.Target(0.8, 1.2),
                        runs);
            }
            curves.add(curve(size, all));
        }
        plots.add(new Plot("Subscribers that have a message", "seconds since it was published", CURVE_S, curves));
    }

    private static Plot.Curve curve(int size, List<SpreadExperiment.StableResult> runs) {
        List<Double> delays =
                runs.stream().flatMap(run -> run.delaysS().stream()).toList();
        List<Plot.Point> points = IntStream.rangeClosed(0, CURVE_STEPS)
                .mapToDouble(step -> CURVE_S * step / CURVE_STEPS)
                .mapToObj(time -> new Plot.Point(time, mean(delays, delay -> delay <= time ? 1 : 0)))
                .toList();
        return new Plot.Curve(Measurement.number(size) + " peers", points);
    }

    private void churn() {
        for (int size : plan.sizes()) {
            int runs = Math.max(1, plan.runsAt(size) / CHURN_RARER);
            for (int percent : new int[] {100, 1000}) {
                String what = among(size) + "delivered within 5 s at " + percent + " % churn per minute";
                List<Double> all =
                        series(what, runs, seed -> SpreadExperiment.runWithChurn(size, percent / 100.0, seed));
                String source = percent == 1000 ? DOCUMENT + ": 50 %" : OURS;
                report(
                        "churn-" + percent + "-" + size,
                        what,
                        source,
                        100 * mean(all, share -> share),
                        "%",
                        atLeast(95),
                        runs);
            }
        }
    }

    private void absence() {
        int peers = ABSENT_TIMES * plan.peers();
        int packets = Math.min(PACKETS, peers);
        Plot.Curve quiet =
                day("absence", among(peers), packets, seed -> StoreAndForwardExperiment.run(peers, packets, 0, seed));
        int flooded = plan.flooded();
        int amidFlood = Math.min(PACKETS, flooded);
        String full = Measurement.number(flooded) + " peers, caches full: ";
        Plot.Curve crowded = day(
                "full", full, amidFlood, seed -> StoreAndForwardExperiment.run(flooded, amidFlood, FLOOD_BYTES, seed));
        plots.add(new Plot(
                "Online peers that store a packet", "hours since it was published", 24, List.of(quiet, crowded)));
    }

    private Plot.Curve day(String name, String at, int packets, LongFunction<StoreAndForwardExperiment.Day> run) {
        StoreAndForwardExperiment.Day day = series(at + "a day", 1, run).getFirst();
        report(
                name + "-found",
                at + "of " + Measurement.number(packets) + " packets for 36 h, found after 24 h",
                DOCUMENT,
                day.found(),
                "",
                atLeast(packets),
                1);
        report(
                name + "-outlived",
                at + "copies cached past their expiry",
                DOCUMENT,
                (double) day.outlived(),
                "",
                atMost(0),
                1);
        report(name + "-replication", at + "peers that store a packet", OURS, 100 * day.replication(), "%", NONE, 1);
        report(
                name + "-transmissions",
                at + "transmissions per packet and peer",
                OURS,
                day.transmissions(),
                "",
                NONE,
                1);
        report(name + "-fullness", at + "use of the 16 MB cache", OURS, 100 * day.fullness(), "%", NONE, 1);
        List<Plot.Point> points = IntStream.range(0, day.copies().size())
                .mapToObj(hour -> new Plot.Point(hour + 1, day.copies().get(hour)))
                .toList();
        return new Plot.Curve(at.substring(0, at.length() - 2), points);
    }

    private void large() {
        int runs = Math.max(1, plan.runs() / ATTACKS_RARER);
        List<LargeMessageExperiment.Result> all =
                series("1 MiB", runs, seed -> LargeMessageExperiment.run(50, /* slow= */ false, seed));
        String at = "1 MiB to 50 subscribers: ";
        report(
                "large-reached",
                at + "delivered",
                OURS,
                100 * mean(all, LargeMessageExperiment.Result::reached),
                "%",
                atLeast(100),
                runs);
        report(
                "large-last",
                at + "time to the last delivery",
                OURS,
                mean(all, LargeMessageExperiment.Result::lastS),
                "s",
                NONE,
                runs);
        report(
                "large-word",
                at + "a later short message arrives first",
                OURS,
                100 * mean(all, LargeMessageExperiment.Result::wordFirst),
                "%",
                atLeast(100),
                runs);
        report(
                "large-copies",
                at + "copies per fragment and subscriber",
                OURS,
                mean(all, LargeMessageExperiment.Result::copies),
                "",
                atMost(4),
                runs);
        report(
                "large-asked",
                at + "fragments requested per subscriber",
                OURS,
                mean(all, LargeMessageExperiment.Result::asked),
                "",
                NONE,
                runs);
        slowLines(runs);
    }

    private void slowLines(int runs) {
        List<LargeMessageExperiment.Result> all =
                series("1 MiB, slow uplinks", runs, seed -> LargeMessageExperiment.run(50, /* slow= */ true, seed));
        String at = "1 MiB, 8 Mbit/s uplinks: ";
        report(
                "slow-reached",
                at + "delivered",
                OURS,
                100 * mean(all, LargeMessageExperiment.Result::reached),
                "%",
                atLeast(100),
                runs);
        report(
                "slow-last",
                at + "time to the last delivery",
                OURS,
                mean(all, LargeMessageExperiment.Result::lastS),
                "s",
                NONE,
                runs);
        report(
                "slow-word",
                at + "delay of a concurrent short message",
                OURS,
                mean(all, LargeMessageExperiment.Result::wordLastS),
                "s",
                atMost(1),
                runs);
        report(
                "slow-overflow",
                at + "dropped by full queues",
                OURS,
                100 * mean(all, LargeMessageExperiment.Result::overflow),
                "%",
                atMost(5),
                runs);
    }

    private void attacks() {
        int runs = Math.max(1, plan.runs() / ATTACKS_RARER);
        List<Plot.Curve> curves = new ArrayList<>();
        List<AttackExperiment.Result> every = new ArrayList<>();
        for (Attack attack : Attack.values()) {
            List<Plot.Point> points = new ArrayList<>();
            for (int percent : HOSTILE_PERCENT) {
                String what = percent + " % " + attack.word() + ": honest deliveries within 5 s";
                List<AttackExperiment.Result> all =
                        series(what, runs, seed -> AttackExperiment.run(attack, SIEGED, percent / 100.0, seed));
                double delivered = mean(all, AttackExperiment.Result::delivered);
                report(
                        attack.word() + "-" + percent,
                        what,
                        OURS,
                        100 * delivered,
                        "%",
                        percent < 50 ? atLeast(95) : NONE,
                        runs);
                points.add(new Plot.Point(percent, delivered));
                every.addAll(all);
            }
            curves.add(new Plot.Curve(attack.what(), points));
        }
        long harms = every.stream().mapToLong(AttackExperiment.Result::harms).sum();
        report(
                "harms",
                "all attacks: false deliveries, ids or addresses",
                OURS,
                (double) harms,
                "",
                atMost(0),
                every.size());
        double worst = every.stream()
                .mapToDouble(AttackExperiment.Result::amplification)
                .max()
                .orElse(0);
        report(
                "amplification",
                "amplification towards a spoofed address",
                OURS,
                worst,
                "",
                atMost(3),
                runs * HOSTILE_PERCENT.length);
        plots.add(new Plot(
                "Deliveries among " + SIEGED + " honest peers within 5 s", "attackers, in % of all peers", 80, curves));
    }
}

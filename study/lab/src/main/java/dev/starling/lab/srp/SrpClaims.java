package dev.starling.lab.srp;

import static dev.starling.internal.core.util.Statistics.mean;
import static dev.starling.lab.srp.Measurement.DOCUMENT;
import static dev.starling.lab.srp.Measurement.OURS;
import static dev.starling.lab.srp.Measurement.Target.NONE;
import static dev.starling.lab.srp.Measurement.Target.atLeast;
import static dev.starling.lab.srp.Measurement.Target.atMost;

import dev.starling.lab.experiment.Parameters;
import dev.starling.lab.experiment.Plot;
import dev.starling.lab.experiment.Simulation;
import dev.starling.lab.experiment.Survey;
import dev.starling.lab.experiment.Syntax;
import dev.starling.lab.srp.LargeMessageExperiment.Result;
import dev.starling.lab.srp.SpreadExperiment.StableResult;
import dev.starling.lab.srp.StoreAndForwardExperiment.Day;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongFunction;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs the SRP experiments and compares their results with the claims. */
public final class SrpClaims extends Simulation implements Survey {
    private static final About ABOUT = new About(
            "Test the claims about the Stream Relay Protocol.",
            """
            Measures dissemination and idle cost, churn, a day's absence among eight times as many peers, a large message, \
            and attacks. Expensive experiments get fewer runs; all together take about twenty CPU minutes. The exit code is \
            1 if a target is missed.

            With --json each row is {"event":"figure","name","claim","source","value","unit","runs","aim","holds"}, the last \
            line {"event":"summary","aims","missed"}.
            """,
            List.of("--only spread --runs 5 --sizes 128", "--only spread --sizes 1024,4096,10000 --report claims.html"),
            "");

    private static final int LARGER_RARER = 4;
    private static final int CHURN_RARER = 10;
    private static final int ATTACKS_RARER = 50;
    private static final int SIEGED = 32;
    private static final int[] HOSTILE_PERCENT = {20, 40, 60, 80};
    private static final int ABSENT_TIMES = 8;
    private static final int PEERS_MIN = 8;
    /** The capacity of a bootstrap node's peer table. */
    private static final int PEERS_MAX = 16_384;

    private static final int PACKETS = 1000;

    private static final long FLOOD_BYTES = 20_000_000;
    private static final int CURVE_STEPS = 50;
    private static final double CURVE_S = 2;

    /** The experiments that can be run individually. */
    private enum Part {
        /** Message spreading, and the idle traffic. */
        SPREAD,
        CHURN,
        ABSENCE,
        LARGE,
        ATTACKS
    }

    private final int flock = parameters
            .integer("--flock", 0)
            .defaultMeans("none")
            .between(PEERS_MIN, 1_000_000)
            .help("Instead of the experiments, send one message to N peers and print how it spreads. No report is"
                    + " written. Each peer needs up to 300 kB of heap.");
    private final int peers = parameters.peers(128, PEERS_MIN, PEERS_MAX);
    private final List<Part> parts = parameters
            .of("--only", Syntax.oneOf(Part.class).list(), "spread,churn,absence,large,attacks")
            .onlyIf(flock == 0, "without --flock")
            .help("Comma-separated experiments: spread (delivery speed), churn (peers leave and join), absence"
                    + " (delivery after a day offline), large (a 1 MiB message), attacks (hostile peers).");
    private final List<Integer> larger = parameters
            .of("--sizes", Syntax.INTEGER.list(), "1024")
            .onlyIf(flock == 0, "without --flock")
            .between(PEERS_MIN, PEERS_MAX)
            .help("Repeat spread and churn with these numbers of peers too; 10000 peers need 6 GB of heap.");
    private final int flooded = parameters
            .integer("--flooded", 48)
            .between(PEERS_MIN, PEERS_MAX)
            .help("Number of peers in the variant of absence in which other traffic fills all caches. Each peer"
                    + " needs 14 MB of heap.");
    private final String file =
            parameters.file("--report", "srp-claims.html").help("HTML file for the report with tables and plots.");

    public SrpClaims(Parameters parameters) {
        super(parameters, ABOUT);
    }

    @Override
    public int defaultRuns() {
        return 100;
    }

    @Override
    public boolean run(long firstSeed, int runs, Report report) {
        Run run = new Run(firstSeed, runs, report);
        if (flock > 0) {
            run.flock();
        } else {
            Path page = Path.of(file);
            Path folder = page.toAbsolutePath().getParent();
            require(
                    !Files.isDirectory(page) && folder != null && Files.isWritable(folder),
                    "--report must name a file in a writable folder, not " + page);
            Stream.of(Part.values()).filter(parts::contains).forEach(run::measure);
            report.write(
                    page,
                    ClaimsReport.html(command(firstSeed, runs), parts.contains(Part.ABSENCE), run.figures, run.plots));
        }
        long aims = run.figures.stream().filter(figure -> figure.aim().isSet()).count();
        long missed = run.figures.stream().filter(figure -> !figure.holds()).count();
        report.row("summary", new Total(aims, missed), (aims - missed) + " of " + aims + " targets are met");
        return missed == 0;
    }

    private record Figure(
            String name,
            String claim,
            String source,
            double value,
            String unit,
            int runs,
            String aim,
            @Nullable Boolean holds) {}

    private record Total(long aims, long missed) {}

    private final class Run {
        private final long firstSeed;
        /** The number of runs of the original experiment. More expensive ones get fewer. */
        private final int fullRuns;

        private final Report output;
        private final List<Measurement> figures = new ArrayList<>();
        private final List<Plot> plots = new ArrayList<>();

        Run(long firstSeed, int runs, Report report) {
            this.firstSeed = firstSeed;
            fullRuns = runs;
            output = report;
        }

        /** The runs of one experiment, whose means are reported with a common prefix and source. */
        private final class Means<T> {
            private final String prefix;
            private final String source;
            private final List<T> runs;

            Means(String prefix, String source, List<T> runs) {
                this.prefix = prefix;
                this.source = source;
                this.runs = runs;
            }

            void value(String name, String what, ToDoubleFunction<T> of, String unit, Measurement.Target aim) {
                report(name, prefix + what, source, mean(runs, of), unit, aim, runs.size());
            }

            void percent(String name, String what, ToDoubleFunction<T> share, Measurement.Target aim) {
                report(name, prefix + what, source, 100 * mean(runs, share), "%", aim, runs.size());
            }
        }

        void measure(Part part) {
            switch (part) {
                case SPREAD -> spread();
                case CHURN -> churn();
                case ABSENCE -> absence();
                case LARGE -> large();
                case ATTACKS -> attacks();
            }
        }

        /** Spreads one message in a large network, with as many bootstrap nodes as it needs. */
        void flock() {
            LargeNetworkExperiment.Result result = LargeNetworkExperiment.run(flock, firstSeed, output);
            String at = among(flock);
            report("flock-in-time", at + "delivered within 2.5 s", OURS, 100 * result.inTime(), "%", atLeast(99), 1);
            report("flock-reached", at + "delivered within 5 s", OURS, 100 * result.reached(), "%", NONE, 1);
            report("flock-median", at + "median delivery time", OURS, result.medianS(), "s", NONE, 1);
        }

        private List<Integer> sizes() {
            return Stream.concat(Stream.of(peers), larger.stream()).distinct().toList();
        }

        private int runsAt(int size) {
            return size <= peers ? fullRuns : Math.max(1, fullRuns * peers / size / LARGER_RARER);
        }

        /** Runs a series in parallel. The runs are independent, so the number of threads does not affect the results. */
        private <T> List<T> series(String step, int runs, LongFunction<T> run) {
            AtomicInteger done = new AtomicInteger();
            output.at(step, 0, runs);
            return LongStream.range(firstSeed, firstSeed + runs)
                    .parallel()
                    .mapToObj(seed -> {
                        T result = run.apply(seed);
                        output.at(step, done.incrementAndGet(), runs);
                        return result;
                    })
                    .toList();
        }

        private void report(
                String name, String what, String source, double value, String unit, Measurement.Target aim, int runs) {
            Measurement figure = new Measurement(name, what, source, value, unit, aim, runs);
            String head = figures.isEmpty() ? row("claim", "source", "measured", "target", "runs", "") + "\n" : "";
            figures.add(figure);
            output.row(
                    "figure",
                    new Figure(
                            name, what, source, value, unit, runs, aim.toString(), aim.isSet() ? figure.holds() : null),
                    head + row(what, source, figure.measured(), aim, runs, figure.verdict()));
        }

        private static String row(Object... cells) {
            return String.format(Locale.ROOT, "%-62s %-19s %10s %10s %4s  %s", cells)
                    .stripTrailing();
        }

        private static String among(int size) {
            return Measurement.number(size) + " peers: ";
        }

        private void spread() {
            Plot plot = plot("Subscribers that have a message", "seconds since it was published");
            List<StableResult> smallest = List.of();
            for (int size : sizes()) {
                int runs = runsAt(size);
                String at = among(size);
                List<StableResult> all =
                        series(at + "spreading", runs, seed -> SpreadExperiment.runWithoutChurn(size, seed));
                new Means<>(at, DOCUMENT, all)
                        .percent(
                                "complete-" + size,
                                "runs with complete delivery within 2.5 s",
                                run -> run.inTime() == 1 ? 1 : 0,
                                atLeast(99));
                Means<StableResult> ours = new Means<>(at, OURS, all);
                ours.value("last-" + size, "time to the last delivery", StableResult::lastS, "s", atMost(1));
                ours.value(
                        "extra-" + size,
                        "extra datagrams per peer and message",
                        StableResult::extraDatagrams,
                        "",
                        atMost(3));
                ours.value(
                        "idle-" + size,
                        "idle datagrams per peer and second",
                        StableResult::idleDatagrams,
                        "",
                        atMost(2));
                ours.value(
                        "idle-bytes-" + size,
                        "idle bytes per peer and second",
                        StableResult::idleBytes,
                        "B",
                        atMost(600));
                if (smallest.isEmpty()) {
                    smallest = all;
                } else {
                    double ratio = mean(all, StableResult::idleDatagrams) / mean(smallest, StableResult::idleDatagrams);
                    Measurement.Target aim = new Measurement.Target(0.8, 1.2);
                    report("idle-ratio-" + size, at + "idle traffic relative to " + peers, OURS, ratio, "", aim, runs);
                }
                addCurve(plot, size, all);
            }
        }

        private Plot plot(String title, String xAxis) {
            plots.add(Plot.ofFractions(title, xAxis));
            return plots.getLast();
        }

        private static void addCurve(Plot plot, int size, List<StableResult> runs) {
            List<Double> delays =
                    runs.stream().flatMap(run -> run.delaysS().stream()).toList();
            double[] times = IntStream.rangeClosed(0, CURVE_STEPS)
                    .mapToDouble(step -> CURVE_S * step / CURVE_STEPS)
                    .toArray();
            double[] shares = DoubleStream.of(times)
                    .map(time -> mean(delays, delay -> delay <= time ? 1 : 0))
                    .toArray();
            plot.line(Measurement.number(size) + " peers", times, shares);
        }

        private void churn() {
            for (int size : sizes()) {
                int runs = Math.max(1, runsAt(size) / CHURN_RARER);
                for (int percent : new int[] {100, 1000}) {
                    String what = among(size) + "delivered within 5 s at " + percent + " % churn per minute";
                    List<Double> all =
                            series(what, runs, seed -> SpreadExperiment.runWithChurn(size, percent / 100.0, seed));
                    double delivered = 100 * mean(all, share -> share);
                    String source = percent == 1000 ? DOCUMENT + ": 50 %" : OURS;
                    report("churn-" + percent + "-" + size, what, source, delivered, "%", atLeast(95), runs);
                }
            }
        }

        private void absence() {
            Plot plot = plot("Online peers that store a packet", "hours since it was published");
            day("absence", ABSENT_TIMES * peers, 0, plot);
            day("full", flooded, FLOOD_BYTES, plot);
        }

        private void day(String name, int size, long floodBytes, Plot plot) {
            String title = Measurement.number(size) + (floodBytes == 0 ? " peers" : " peers, caches full");
            String at = title + ": ";
            int packets = Math.min(PACKETS, size);
            List<Day> days =
                    series(at + "a day", 1, seed -> StoreAndForwardExperiment.run(size, packets, floodBytes, seed));
            Means<Day> original = new Means<>(at, DOCUMENT, days);
            String found = "of " + Measurement.number(packets) + " packets for 36 h, found after 24 h";
            original.value(name + "-found", found, Day::found, "", atLeast(packets));
            original.value(name + "-outlived", "copies cached past their expiry", Day::outlived, "", atMost(0));
            Means<Day> ours = new Means<>(at, OURS, days);
            ours.percent(name + "-replication", "peers that store a packet", Day::replication, NONE);
            ours.value(name + "-transmissions", "transmissions per packet and peer", Day::transmissions, "", NONE);
            ours.percent(name + "-fullness", "use of the 16 MB cache", Day::fullness, NONE);
            Day day = days.getFirst();
            plot.line(
                    title,
                    IntStream.rangeClosed(1, day.copies().size())
                            .asDoubleStream()
                            .toArray(),
                    day.copies().stream().mapToDouble(share -> share).toArray());
        }

        private void large() {
            int runs = Math.max(1, fullRuns / ATTACKS_RARER);
            Means<Result> fast = new Means<>(
                    "1 MiB to 50 subscribers: ",
                    OURS,
                    series("1 MiB", runs, seed -> LargeMessageExperiment.run(50, /* slow= */ false, seed)));
            fast.percent("large-reached", "delivered", Result::reached, atLeast(100));
            fast.value("large-last", "time to the last delivery", Result::lastS, "s", NONE);
            fast.percent("large-word", "a later short message arrives first", Result::wordFirst, atLeast(100));
            fast.value("large-copies", "copies per fragment and subscriber", Result::copies, "", atMost(4));
            fast.value("large-asked", "fragments requested per subscriber", Result::asked, "", NONE);
            Means<Result> slow = new Means<>(
                    "1 MiB, 8 Mbit/s uplinks: ",
                    OURS,
                    series(
                            "1 MiB, slow uplinks",
                            runs,
                            seed -> LargeMessageExperiment.run(50, /* slow= */ true, seed)));
            slow.percent("slow-reached", "delivered", Result::reached, atLeast(100));
            slow.value("slow-last", "time to the last delivery", Result::lastS, "s", NONE);
            slow.value("slow-word", "delay of a concurrent short message", Result::wordLastS, "s", atMost(1));
            slow.percent("slow-overflow", "dropped by full queues", Result::overflow, atMost(5));
        }

        private void attacks() {
            int runs = Math.max(1, fullRuns / ATTACKS_RARER);
            Plot plot = plot("Deliveries among " + SIEGED + " honest peers within 5 s", "attackers, in % of all peers");
            List<AttackExperiment.Result> every = new ArrayList<>();
            for (Attack attack : Attack.values()) {
                DoubleStream.Builder shares = DoubleStream.builder();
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
                    shares.add(delivered);
                    every.addAll(all);
                }
                plot.line(
                        attack.what(),
                        IntStream.of(HOSTILE_PERCENT).asDoubleStream().toArray(),
                        shares.build().toArray());
            }
            long harms =
                    every.stream().mapToLong(AttackExperiment.Result::harms).sum();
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
        }
    }
}

package dev.starling.lab.nat;

import static dev.starling.sim.NatKind.BLOCKED;
import static dev.starling.sim.NatKind.PRC;
import static dev.starling.sim.NatKind.SYM;
import static dev.starling.sim.NatKind.SYMBLK;
import static dev.starling.sim.NatKind.SYMSEQ;

import dev.starling.lab.experiment.Parameters;
import dev.starling.lab.experiment.Simulation;
import dev.starling.lab.experiment.Survey;
import dev.starling.lab.nat.NatPairExperiment.Result;
import dev.starling.lab.nat.NatPairExperiment.Transport;
import dev.starling.sim.NatKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/** Measures NAT traversal against its targets, with an RTT of 50 ms between any two hosts. */
public final class TraversalTargets extends Simulation implements Survey {
    private static final About ABOUT = new About(
            "Compare NAT traversal, netcheck and relays with their expected results.",
            """
            The round-trip time between any two hosts is 50 ms. Randomized cases run --runs times, the others once. The exit \
            code is 1 if a target is missed. See nat-mix for many homes, and nat-changes for router restarts.

            With --json each line is {"event":"figure","name","value","aim","unit","samples","met"}.
            """,
            List.of("", "--runs 500 --json"),
            "");

    private static final Duration LATENCY = Duration.ofMillis(25);
    private static final List<NatKind> ALL = List.of(NatKind.values());
    /** The NATs with endpoint-independent mapping, which use one external port for all destinations. */
    private static final List<NatKind> EASY = List.of(
            NatKind.OPEN,
            NatKind.FULL,
            NatKind.ARC,
            PRC,
            NatKind.PRCH,
            NatKind.PRCR,
            NatKind.CGNEIM,
            NatKind.FW,
            NatKind.PRC_PRC);

    private static final int PROBES_MAX = 1100;
    private static final int GREEDY = 9;

    public TraversalTargets(Parameters parameters) {
        super(parameters, ABOUT);
    }

    @Override
    public int defaultRuns() {
        return 200;
    }

    @Override
    public boolean run(long firstSeed, int runs, Report report) {
        Run run = new Run(firstSeed, runs, report);
        run.allPairs();
        run.hardNats();
        run.withoutUdp();
        run.checks();
        run.shares();
        return run.allMet;
    }

    private record Figure(String name, double value, double aim, String unit, int samples, boolean met) {}

    private static final class Run {
        private final long firstSeed;
        /** The number of runs for pairs whose result is random. The others run once. */
        private final int runs;

        private final Report report;
        private boolean allMet = true;

        Run(long firstSeed, int runs, Report report) {
            this.firstSeed = firstSeed;
            this.runs = runs;
            this.report = report;
        }

        /** Reports a measurement. The unit is {@code %} if higher is better, or {@code ms} if lower is better. */
        private void figure(String name, String what, double value, double aim, String unit, int samples) {
            boolean met = unit.equals("%") ? value >= aim : value <= aim;
            allMet &= met;
            String text = String.format(
                    Locale.ROOT, "%-58s %6.1f %-2s in %4d runs; target %.0f", what, value, unit, samples, aim);
            report.row("figure", new Figure(name, value, aim, unit, samples, met), met ? text : text + ": MISSED");
        }

        private void allPairs() {
            NatMatrix matrix = NatMatrix.run(Transport.QUIC, NatRouter.ALL, LATENCY, firstSeed, 1, report);
            List<Result> all = matrix.cells().stream()
                    .flatMap(cell -> cell.runs().stream())
                    .toList();
            share(
                    "connected",
                    "all pairs of NAT types: connected",
                    all,
                    run -> run.connected().isPresent(),
                    100);
            time(
                    "connected-time",
                    "  longest time to connect (1.5 relayed round trips)",
                    all,
                    Result::connected,
                    1,
                    150);
            List<Result> easy = matrix.cells().stream()
                    .filter(cell -> EASY.contains(cell.caller().nat())
                            && EASY.contains(cell.called().nat()))
                    .flatMap(cell -> cell.runs().stream())
                    .toList();
            time("easy-time", "no symmetric NAT: median time to a direct connection", easy, Result::direct, 0.5, 150);
        }

        private void hardNats() {
            List<Result> random = bothDirections(Transport.QUIC, PRC, SYM, runs);
            share("random", "port-restricted and symmetric NAT: connected directly", random, Run::isDirect, 98);
            share(
                    "random-probes",
                    "  with at most 1,100 probes",
                    random,
                    run -> isDirect(run) && run.probes() <= PROBES_MAX,
                    98);
            time(
                    "random-time",
                    "  95th percentile of the time to a direct connection",
                    random,
                    Result::direct,
                    0.95,
                    1200);
            share(
                    "sequential",
                    "two NATs with sequential ports: connected directly",
                    pair(Transport.QUIC, SYMSEQ, SYMSEQ, runs),
                    Run::isDirect,
                    95);
            share(
                    "blocks",
                    "two NATs with blocks of 2,048 ports: direct within 3 s",
                    pair(Transport.QUIC, SYMBLK, SYMBLK, runs),
                    run -> run.direct().filter(time -> time.toMillis() <= 3000).isPresent(),
                    85);
        }

        private void withoutUdp() {
            for (Transport transport : List.of(Transport.TCP, Transport.QUIC)) {
                List<Result> all = new ArrayList<>();
                EASY.forEach(kind -> all.addAll(bothDirections(transport, BLOCKED, kind, 1)));
                String what = transport == Transport.TCP
                        ? "UDP blocked, no symmetric NAT: direct over TCP"
                        : "  the same if the relay also offers QUIC";
                share("no-udp-" + transport.word(), what, all, Run::isDirect, 90);
            }
        }

        private void checks() {
            List<Boolean> all = new ArrayList<>();
            for (NatKind kind : ALL) {
                seeds(runs).forEach(seed -> all.add(NetcheckExperiment.isRight(kind, 0.02, seed)));
                report.at("checks", all.size(), ALL.size() * runs);
            }
            share("netcheck", "netcheck finds the NAT type at 2 % loss", all, right -> right, 98);
        }

        private void shares() {
            // Together, the greedy users may send twice the capacity of the relay's link.
            double beside = RelayFairnessExperiment.bytesPerSecond(NatMeshExperiment.AS_A_SEED, GREEDY, firstSeed);
            figure(
                    "relay-share",
                    "saturated relay: fair share beside nine bulk users",
                    100 * beside / RelayFairnessExperiment.equalShare(GREEDY + 1),
                    50,
                    "%",
                    1);
        }

        private LongStream seeds(int count) {
            return LongStream.range(0, count).map(i -> firstSeed + i);
        }

        private List<Result> pair(Transport transport, NatKind caller, NatKind called, int count) {
            List<Result> all = new ArrayList<>();
            seeds(count).forEach(seed -> {
                all.add(NatPairExperiment.run(transport, caller, called, LATENCY, seed));
                report.at(caller.label() + " to " + called.label(), all.size(), count);
            });
            return all;
        }

        private List<Result> bothDirections(Transport transport, NatKind one, NatKind other, int count) {
            List<Result> all = pair(transport, one, other, count);
            all.addAll(pair(transport, other, one, count));
            return all;
        }

        private static boolean isDirect(Result run) {
            return run.direct().isPresent();
        }

        private <T> void share(String name, String what, List<T> all, Predicate<T> good, double aim) {
            figure(name, what, 100.0 * all.stream().filter(good).count() / all.size(), aim, "%", all.size());
        }

        /** Reports a time percentile. A run that never succeeded counts with the full timeout. */
        private void time(
                String name,
                String what,
                List<Result> all,
                Function<Result, Optional<Duration>> of,
                double share,
                double aim) {
            long[] times = all.stream()
                    .mapToLong(run ->
                            of.apply(run).orElse(NatPairExperiment.TIMEOUT).toMillis())
                    .sorted()
                    .toArray();
            figure(name, what, (double) times[(int) Math.ceil(share * times.length) - 1], aim, "ms", times.length);
        }
    }
}

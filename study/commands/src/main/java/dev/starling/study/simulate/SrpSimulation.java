package dev.starling.study.simulate;

import static dev.starling.internal.core.util.Statistics.mean;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Durations;
import dev.starling.cli.frame.FractionConverter;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.Shell;
import dev.starling.testbed.SrpExperiment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code starling simulate srp}. */
@Command(
        header = "Measure Stream Relay Protocol message delivery among peers behind NATs.",
        description =
                "Measures coverage and latency, with two bootstrap nodes in addition to the peers. Mechanisms can be disabled one by one."
                        + " --anti-entropy off also disables the sync on first contact and the requests for gaps, unless --first-sync"
                        + " or --gaps enable them.",
        footer = {
            "  starling simulate srp --peers 128 --seeds 5 --nat-hard 0.3 --subscribers 0.5 --loss 0.01",
            "  starling simulate srp --fanout 3 --anti-entropy off --json"
        })
final class SrpSimulation extends Simulation {
    @Option(
            names = "--nat-hard",
            paramLabel = "SHARE",
            converter = FractionConverter.class,
            description = "Fraction of the peers (0 to 1) behind symmetric"
                    + " NATs, which make hole punching hard. Default: 0.3.")
    private double natHard = 0.3;

    @Option(
            names = "--peers-per-home",
            paramLabel = "N",
            description = "Number of peers behind each router, as in an office. Default: 1.")
    private int peersPerHome = 1;

    @Option(
            names = "--homes-per-network",
            paramLabel = "N",
            description = "Number of routers (1 to 254) whose public addresses share a /24 network. Default: 1.")
    private int homesPerNetwork = 1;

    @Option(
            names = "--subscribers",
            paramLabel = "SHARE",
            converter = FractionConverter.class,
            description = "Fraction of the peers (0 to 1) that subscribe to"
                    + " the group; the others only forward. Default: 0.5.")
    private double subscribers = 0.5;

    @Option(
            names = "--loss",
            paramLabel = "SHARE",
            converter = FractionConverter.class,
            description = "Probability (0 to 1) that a datagram is lost. Default: ${DEFAULT-VALUE}.")
    private double loss = 0.01;

    @Mixin
    private final LatencyOption latencies = new LatencyOption();

    @Option(
            names = "--churn-per-min",
            paramLabel = "RATE",
            description = "Fraction of the peers that leave and are replaced"
                    + " by new ones per minute, such as 0.1. Default: 0.")
    private double churn;

    @Option(
            names = "--fanout",
            paramLabel = "N",
            description = "Number of random neighbours that a packet is forwarded to. Default: ${DEFAULT-VALUE}.")
    private int fanout = 3;

    @Option(
            names = "--messages",
            paramLabel = "N",
            description = "Number of messages, published one per second. Default: ${DEFAULT-VALUE}.")
    private int messages = 10;

    @Option(
            names = "--extras",
            paramLabel = "on|off",
            description =
                    "Whether a peer forwards each packet to one bootstrap server (seed) and one group member in addition to its --fanout neighbours, as the protocol's original implementation does. Default: off.")
    private SimulationSwitch extras = SimulationSwitch.off;

    @Option(
            names = "--anti-entropy",
            paramLabel = "on|off",
            description = "Periodically compare packet caches with random"
                    + " neighbours, and exchange missing packets. Default: on.")
    private SimulationSwitch antiEntropy = SimulationSwitch.on;

    @Option(
            names = "--first-sync",
            paramLabel = "on|off",
            description = "Exchange missing packets when two peers first meet. Default: the value of --anti-entropy.")
    private @Nullable SimulationSwitch firstSync;

    @Option(
            names = "--gaps",
            paramLabel = "on|off",
            description =
                    "Whether a peer requests a packet that it has missed as soon as a later packet refers to it. Default: the value of --anti-entropy.")
    private @Nullable SimulationSwitch gaps;

    @Option(
            names = "--warm-up",
            paramLabel = "TIME",
            converter = Durations.class,
            description =
                    "Simulated time for the peers to connect before any measurement begins, e.g. 20s. Default: 20s.")
    private Duration warmUp = Duration.ofSeconds(20);

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            converter = Durations.class,
            description = "Simulated time from the first message to the end, e.g. 30s. Default: 30s.")
    private Duration duration = Duration.ofSeconds(30);

    SrpSimulation(Shell shell) {
        super(shell, 128, 5);
    }

    @Override
    void checkSettings() {
        settings();
    }

    @Override
    boolean run(Console console, Progress progress, long firstSeed, int runs) {
        SrpExperiment.Settings settings = settings();
        List<SrpExperiment.Run> done = new ArrayList<>();
        for (int i = 0; i < runs; i++) {
            progress.at("simulating", i, runs);
            SrpExperiment.Run run = SrpExperiment.run(settings, firstSeed + i);
            done.add(run);
            printRun(console, run);
        }
        summary(console, done);
        return true;
    }

    private SrpExperiment.Settings settings() {
        Duration[] range = latencies.range();
        boolean repair = antiEntropy == SimulationSwitch.on;
        return new SrpExperiment.Settings(
                peers(),
                natHard,
                subscribers,
                loss,
                range[0],
                range[1],
                churn,
                fanout,
                extras == SimulationSwitch.on,
                repair,
                firstSync == null ? repair : firstSync == SimulationSwitch.on,
                gaps == null ? repair : gaps == SimulationSwitch.on,
                messages,
                warmUp,
                duration,
                peersPerHome,
                homesPerNetwork);
    }

    private static void printRun(Console console, SrpExperiment.Run run) {
        Supplier<JsonEvent> line = () -> new RunEvent(
                run.seed(),
                run.coverageAt2500ms(),
                run.coverage(),
                run.lastDeliveryMs(),
                run.datagramsPerNodePerMessage(),
                run.idleDatagramsPerNodePerSec(),
                run.events(),
                run.traceHash(),
                run.cpuSeconds());
        console.result(
                line,
                () -> String.format(
                        Locale.ROOT,
                        "seed %d: %.2f %% delivered within 2.5 s, %.2f %% at the end, last delivery after %.0f ms; %.2f PUBLISH datagrams per node and"
                                + " message, %.2f per node and second when idle; trace %s, %.1f s CPU",
                        run.seed(),
                        100 * run.coverageAt2500ms(),
                        100 * run.coverage(),
                        run.lastDeliveryMs(),
                        run.datagramsPerNodePerMessage(),
                        run.idleDatagramsPerNodePerSec(),
                        run.traceHash(),
                        run.cpuSeconds()));
    }

    private void summary(Console console, List<SrpExperiment.Run> runs) {
        double early = mean(runs, SrpExperiment.Run::coverageAt2500ms);
        double late = mean(runs, SrpExperiment.Run::coverage);
        double worst =
                runs.stream().mapToDouble(SrpExperiment.Run::coverage).min().orElse(Double.NaN);
        double last = runs.stream()
                .mapToDouble(SrpExperiment.Run::lastDeliveryMs)
                .max()
                .orElse(Double.NaN);
        Supplier<JsonEvent> line = () -> new SummaryEvent(
                runs.size(),
                early,
                late,
                worst,
                last,
                mean(runs, SrpExperiment.Run::datagramsPerNodePerMessage),
                mean(runs, SrpExperiment.Run::idleDatagramsPerNodePerSec),
                mean(runs, SrpExperiment.Run::cpuSeconds));
        printUnlessRedundant(
                console,
                line,
                () -> String.format(
                        Locale.ROOT,
                        "%s: mean %.2f %% delivered within 2.5 s, %.2f %% at the end (worst run %.2f %%), last delivery after %.0f ms",
                        OutcomeFormatter.runs(runs.size()),
                        100 * early,
                        100 * late,
                        100 * worst,
                        last));
    }

    record RunEvent(
            long seed,
            double coverageAt2500ms,
            double coverage,
            double lastDeliveryMs,
            double datagramsPerNodePerMessage,
            double idleDatagramsPerNodePerSec,
            long events,
            String traceHash,
            double cpuSeconds)
            implements JsonEvent {}

    record SummaryEvent(
            int runs,
            double coverageAt2500ms,
            double coverage,
            double coverageMin,
            double lastDeliveryMsMax,
            double datagramsPerNodePerMessage,
            double idleDatagramsPerNodePerSec,
            double cpuSeconds)
            implements JsonEvent {}
}

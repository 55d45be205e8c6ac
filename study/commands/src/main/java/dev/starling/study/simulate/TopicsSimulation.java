package dev.starling.study.simulate;

import dev.starling.cli.frame.ByteSize;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.FractionConverter;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.Shell;
import dev.starling.lab.topics.TopicsExperiment;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code starling simulate topics}. */
@Command(
        header = "Measure delivery, latency and traffic of a GossipSub topic.",
        description = "Prints the fraction of messages that were delivered, their latency, the traffic, and the"
                + " duplicates. The first message is published after the meshes have had 5 s to form.",
        footer = {
            "  starling simulate topics --peers 1000 --links 30 --message 32KiB --messages 1",
            "  starling simulate topics --peers 200 --silent 0.5 --runs 5"
        })
final class TopicsSimulation extends Simulation {
    private static final ThreadMXBean CPU = ManagementFactory.getThreadMXBean();

    @Option(
            names = "--links",
            paramLabel = "N",
            description = "Number of neighbours of each host. Default: ${DEFAULT-VALUE}.")
    private int links = 30;

    @Option(
            names = "--messages",
            paramLabel = "N",
            description = "Number of messages to publish. Default: ${DEFAULT-VALUE}.")
    private int messages = 10;

    @Option(
            names = "--message",
            paramLabel = "BYTES",
            converter = ByteSize.class,
            description = "Size of each message, from 8 bytes to 512KiB. Default: 1KiB.")
    private long messageBytes = 1024;

    @Option(
            names = "--silent",
            paramLabel = "SHARE",
            converter = FractionConverter.class,
            description = "Fraction of the hosts (0 to 0.95) that receive"
                    + " messages but forward none. Default: ${DEFAULT-VALUE}.")
    private double silent;

    @Option(
            names = "--bandwidth",
            paramLabel = "BYTES",
            converter = ByteSize.class,
            description = "Bandwidth of each host in each direction, in bytes per second. Default: 10MiB.")
    private long bandwidth = 10 << 20;

    @Mixin
    private final LatencyOption latencies = new LatencyOption();

    TopicsSimulation(Shell shell) {
        super(shell, 1000, 1);
    }

    @Override
    void checkSettings() {
        settings();
    }

    private TopicsExperiment.Settings settings() {
        Duration[] range = latencies.range();
        return new TopicsExperiment.Settings(
                peers(),
                links,
                messages,
                (int) Math.min(messageBytes, Integer.MAX_VALUE),
                silent,
                8 * bandwidth,
                range[0],
                range[1]);
    }

    @Override
    boolean run(Console console, Progress progress, long firstSeed, int count) {
        TopicsExperiment.Settings settings = settings();
        List<TopicsExperiment.Run> runs = new ArrayList<>();
        double cpuSum = 0;
        for (int i = 0; i < count; i++) {
            progress.at("simulating", i, count);
            long beganNs = CPU.getCurrentThreadCpuTime();
            TopicsExperiment.Run run = TopicsExperiment.run(settings, firstSeed + i);
            double cpuSeconds = (CPU.getCurrentThreadCpuTime() - beganNs) / 1e9;
            cpuSum += cpuSeconds;
            runs.add(run);
            console.result(
                    () -> new RunEvent(
                            run.seed(),
                            run.delivered(),
                            run.medianMs(),
                            run.p99Ms(),
                            run.maxMs(),
                            run.sent(),
                            run.sentBytes(),
                            run.duplicates(),
                            run.virtualSeconds(),
                            cpuSeconds),
                    () -> String.format(
                            Locale.ROOT,
                            "seed %d: %.2f %% delivered, median %.0f ms, 99 %% within %.0f ms, all within %.0f ms;"
                                    + " %,d RPCs, %.1f MB, %,d duplicates in %.1f s of simulated time; %.2f s CPU",
                            run.seed(),
                            100 * run.delivered(),
                            run.medianMs(),
                            run.p99Ms(),
                            run.maxMs(),
                            run.sent(),
                            run.sentBytes() / 1e6,
                            run.duplicates(),
                            run.virtualSeconds(),
                            cpuSeconds));
        }
        double least =
                runs.stream().mapToDouble(TopicsExperiment.Run::delivered).min().orElse(Double.NaN);
        double cpu = cpuSum / count;
        printUnlessRedundant(
                console,
                () -> new SummaryEvent(runs.size(), least, cpu),
                () -> String.format(
                        Locale.ROOT,
                        "%s: at least %.2f %% delivered, mean %.2f s CPU",
                        OutcomeFormatter.runs(runs.size()),
                        100 * least,
                        cpu));
        return true;
    }

    record SummaryEvent(int runs, double deliveredMin, double cpuSeconds) implements JsonEvent {}

    record RunEvent(
            long seed,
            double delivered,
            double medianMs,
            double p99Ms,
            double maxMs,
            long sent,
            long sentBytes,
            long duplicates,
            double virtualSeconds,
            double cpuSeconds)
            implements JsonEvent {}
}

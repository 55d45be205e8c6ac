package dev.starling.study.simulate;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Durations;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.Shell;
import dev.starling.testbed.HostsExperiment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code starling simulate hosts}. */
@Command(
        header = "Connect and ping many libp2p hosts, with complete handshakes.",
        description = "Prints the numbers of connections, handshakes, answered pings and failures, the CPU time, and"
                + " the heap per host. The exit code is 1 if a host could not connect.",
        footer = "  starling simulate hosts --peers 1000 --links 2 --seed 1")
final class HostsSimulation extends Simulation {
    private static final double KIB = 1024;

    @Option(
            names = "--links",
            paramLabel = "N",
            description = "Number of other hosts that each host dials. Default: ${DEFAULT-VALUE}.")
    private int links = 2;

    @Option(
            names = "--security",
            paramLabel = "NAME",
            description = "Protocol that encrypts the connections: noise or tls. Default: ${DEFAULT-VALUE}.")
    private String security = "noise";

    @Mixin
    private final LatencyOption latencies = new LatencyOption();

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            converter = Durations.class,
            description =
                    "Simulated time from the first host's start to the end of the run, e.g. 30s or 2m. Default: 30s.")
    private Duration duration = Duration.ofSeconds(30);

    HostsSimulation(Shell shell) {
        super(shell, 128, 5);
    }

    @Override
    void checkSettings() {
        settings();
    }

    private HostsExperiment.Settings settings() {
        Duration[] range = latencies.range();
        return new HostsExperiment.Settings(peers(), links, security, range[0], range[1], duration);
    }

    @Override
    boolean run(Console console, Progress progress, long firstSeed, int runs) {
        HostsExperiment.Settings settings = settings();
        List<HostsExperiment.Run> done = new ArrayList<>();
        for (int i = 0; i < runs; i++) {
            HostsExperiment.Run run = HostsExperiment.run(settings, firstSeed + i, progress::at);
            done.add(run);
            printRun(console, run);
        }
        summary(console, done);
        return done.stream().allMatch(run -> run.failed() == 0 && run.handshakes() == expected(settings));
    }

    private static long expected(HostsExperiment.Settings settings) {
        return (long) settings.peers() * settings.links();
    }

    private static void printRun(Console console, HostsExperiment.Run run) {
        Supplier<JsonEvent> line = () -> new RunEvent(
                run.seed(),
                run.hosts(),
                run.connections(),
                run.handshakes(),
                run.pings(),
                run.failed(),
                run.virtualSeconds(),
                run.events(),
                run.cpuSeconds(),
                run.heapBytes(),
                run.heapBytes() / run.hosts(),
                run.traceHash());
        console.result(
                line,
                () -> String.format(
                        Locale.ROOT,
                        "seed %d: %,d hosts, %,d connections, %,d handshakes, %,d pings, %,d failed in %.1f s of simulated time; %,d"
                                + " events, %.1f s CPU, %.0f KiB of heap per host; trace %s",
                        run.seed(),
                        run.hosts(),
                        run.connections(),
                        run.handshakes(),
                        run.pings(),
                        run.failed(),
                        run.virtualSeconds(),
                        run.events(),
                        run.cpuSeconds(),
                        run.heapBytes() / KIB / run.hosts(),
                        run.traceHash()));
    }

    private void summary(Console console, List<HostsExperiment.Run> runs) {
        double cpu = runs.stream()
                .mapToDouble(HostsExperiment.Run::cpuSeconds)
                .average()
                .orElse(Double.NaN);
        long heap =
                runs.stream().mapToLong(HostsExperiment.Run::heapBytes).max().orElse(0);
        int failed = runs.stream().mapToInt(HostsExperiment.Run::failed).sum();
        Supplier<JsonEvent> line = () -> new SummaryEvent(runs.size(), failed, cpu, heap);
        printUnlessRedundant(
                console,
                line,
                () -> String.format(
                        Locale.ROOT,
                        "%s: %,d failed, mean %.1f s CPU, at most %,.0f MiB of heap",
                        OutcomeFormatter.runs(runs.size()),
                        failed,
                        cpu,
                        heap / KIB / KIB));
    }

    record RunEvent(
            long seed,
            int hosts,
            int connections,
            long handshakes,
            int pings,
            int failed,
            double virtualSeconds,
            long events,
            double cpuSeconds,
            long heapBytes,
            long heapBytesPerHost,
            String traceHash)
            implements JsonEvent {}

    record SummaryEvent(int runs, int failed, double cpuSeconds, long heapBytesMax) implements JsonEvent {}
}

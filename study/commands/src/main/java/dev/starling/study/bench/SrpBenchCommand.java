package dev.starling.study.bench;

import dev.starling.cli.address.PortConverter;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.Shell;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.identity.CurveProvider;
import dev.starling.lab.experiment.Syntax;
import dev.starling.lab.srp.Measurement;
import dev.starling.lab.srp.SrpBenchmark;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code starling bench srp}. */
@Command(
        header = "Benchmark the Stream Relay Protocol: cache sync, relaying, decryption and memory.",
        description = {
            "Takes two minutes. Relaying is measured on real sockets with 500-byte messages, and"
                    + " the load generator runs on the same machine.",
            "",
            "With --json each row is {\"event\":\"figure\",\"name\",\"claim\",\"source\",\"value\",\"unit\",\"runs\"}."
        },
        footer = {"  starling bench srp", "  starling bench srp --only relay --beside 9001"})
final class SrpBenchCommand extends CliCommand {

    @Option(
            names = "--only",
            paramLabel = "LIST",
            description = "Comma-separated benchmarks to run: sync (comparing packet caches), relay (forwarding"
                    + " packets), open (decrypting messages), memory (heap per peer). Default: all.")
    private List<String> only = List.of();

    @Option(
            names = "--beside",
            paramLabel = "PORT",
            converter = PortConverter.Remote.class,
            description =
                    "For comparison, also benchmark another Stream Relay Protocol server, which you have just started at 127.0.0.1:PORT. In Starling's source tree, evidence/interop/srp/bench does this with the protocol's reference implementation.")
    private @Nullable Integer beside;

    SrpBenchCommand(Shell shell) {
        super(shell);
    }

    @Override
    public void checkValues() {
        parts();
    }

    private List<SrpBenchmark.Part> parts() {
        List<SrpBenchmark.Part> all = List.of(SrpBenchmark.Part.values());
        Syntax<List<SrpBenchmark.Part>> syntax =
                Syntax.oneOf(SrpBenchmark.Part.class).list();
        String text = String.join(",", only);
        try {
            return only.isEmpty()
                    ? all
                    : all.stream().filter(syntax.parser().apply(text)::contains).toList();
        } catch (IllegalArgumentException e) {
            throw usage("--only must be " + syntax.expected() + ", not \"" + text + "\"");
        }
    }

    @Override
    public int run(Console console) {
        List<SrpBenchmark.Part> parts = parts();
        Progress progress = new Progress(shell(), true);
        if (!console.json()) {
            console.out().lineNow(row("benchmark", "measured", "runs"));
        }
        SrpBenchmark.Meters meters = new SrpBenchmark.Meters(
                () -> shell().worlds().open(console::note),
                ManagementFactory.getThreadMXBean()::getCurrentThreadCpuTime,
                SrpBenchCommand::liveHeapBytes);
        SrpBenchmark bench = new SrpBenchmark(meters, progress::at, figure -> print(console, figure));
        if (beside != null) {
            bench.beside(new Endpoint(IpAddress.LOOPBACK, beside));
        }
        parts.forEach(bench::run);

        if (parts.contains(SrpBenchmark.Part.OPEN)) {
            console.note("elliptic-curve provider: " + CurveProvider.name().orElse("BouncyCastle"));
        }
        return ExitCode.DONE;
    }

    private static void print(Console console, Measurement figure) {
        console.result(
                () -> new FigureEvent(
                        figure.name(), figure.what(), figure.source(), figure.value(), figure.unit(), figure.runs()),
                () -> row(figure.what(), figure.measured(), figure.runs()));
    }

    private static String row(Object... cells) {
        return String.format(Locale.ROOT, "%-62s %10s %4s", cells);
    }

    private static long liveHeapBytes() {
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        long least = Long.MAX_VALUE;
        // The serial collector compacts fully only in every fourth collection.
        for (int i = 0; i < 4; i++) {
            memory.gc();
            least = Math.min(least, memory.getHeapMemoryUsage().getUsed());
        }
        return least;
    }

    record FigureEvent(String name, String claim, String source, double value, String unit, int runs)
            implements JsonEvent {}
}

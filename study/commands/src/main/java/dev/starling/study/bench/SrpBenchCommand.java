package dev.starling.study.bench;

import dev.starling.cli.address.PortConverter;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.Shell;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.identity.CurveProvider;
import dev.starling.testbed.srp.SrpBenchmark;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.util.List;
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
            FigureTable.JSON
        },
        footer = {"  starling bench srp", "  starling bench srp --only relay --beside 9001"})
final class SrpBenchCommand extends CliCommand {

    @Option(
            names = "--only",
            paramLabel = "LIST",
            split = ",",
            description = "Comma-separated benchmarks to run: sync (comparing packet caches), relay (forwarding"
                    + " packets), open (decrypting messages), memory (heap per peer). Default: all.")
    private @Nullable List<String> only;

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
        try {
            return FigureTable.parts(List.of(SrpBenchmark.Part.values()), only);
        } catch (IllegalArgumentException e) {
            throw usage(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public int run(Console console) {
        checkValues();
        List<SrpBenchmark.Part> parts = parts();
        Progress progress = new Progress(shell(), true);
        FigureTable table = FigureTable.ofMeasurements(console);
        SrpBenchmark.Meters meters = new SrpBenchmark.Meters(
                () -> shell().worlds().open(console::note),
                ManagementFactory.getThreadMXBean()::getCurrentThreadCpuTime,
                SrpBenchCommand::liveHeapBytes);
        SrpBenchmark bench = new SrpBenchmark(meters, progress::at, table);
        if (beside != null) {
            bench.beside(new Endpoint(IpAddress.LOOPBACK, beside));
        }
        parts.forEach(bench::run);
        table.end();
        if (parts.contains(SrpBenchmark.Part.OPEN)) {
            console.note("elliptic-curve provider: " + CurveProvider.name().orElse("BouncyCastle"));
        }
        return ExitCode.DONE;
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
}

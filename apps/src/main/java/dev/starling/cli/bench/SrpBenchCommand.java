package dev.starling.cli.bench;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.Shell;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.identity.CurveProvider;
import dev.starling.testbed.srp.Bench;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code starling bench srp}. */
@Command(
        header = "The Stream Relay Protocol: comparing caches, relaying, opening, memory.",
        description = {
            "Takes two minutes. Relaying is measured on real sockets with messages of 500 bytes; what makes the load shares the machine."
                    + " The exit code is 1 where an aim is missed.",
            "",
            FigureTable.JSON
        },
        footer = {"  starling bench srp", "  starling bench srp --only relay --beside 9001"})
final class SrpBenchCommand extends CliCommand {
    private static final int PORT_MAX = 65_535;

    @Option(
            names = "--only",
            paramLabel = "LIST",
            split = ",",
            description = "Some of sync, relay, open, memory. Default: all.")
    private @Nullable List<String> only;

    @Option(
            names = "--beside",
            paramLabel = "PORT",
            description = "Also compare with and load a seed of any make that has just been started at 127.0.0.1:PORT."
                    + " In a checkout, evidence/interop/srp/bench does it with the reference.")
    private @Nullable Integer beside;

    SrpBenchCommand(Shell shell) {
        super(shell);
    }

    @Override
    public int run(Console console) {
        if (beside != null && (beside < 1 || beside > PORT_MAX)) {
            throw usage("--beside takes a port from 1 to " + PORT_MAX + ", not " + beside);
        }
        List<Bench.Part> parts;
        try {
            parts = FigureTable.parts(List.of(Bench.Part.values()), only);
        } catch (IllegalArgumentException e) {
            throw usage(String.valueOf(e.getMessage()));
        }
        Progress progress = new Progress(shell(), true);
        FigureTable table = new FigureTable(console, progress);
        Bench.Meters meters = new Bench.Meters(
                () -> shell().worlds().open(console::note),
                ManagementFactory.getThreadMXBean()::getCurrentThreadCpuTime,
                SrpBenchCommand::liveHeapBytes);
        Bench bench = new Bench(meters, progress, table);
        if (beside != null) {
            bench.beside(new Endpoint(IpAddress.LOOPBACK, beside));
        }
        parts.forEach(bench::run);
        boolean met = table.end();
        if (parts.contains(Bench.Part.OPEN)) {
            console.note("the curves were those of " + CurveProvider.name().orElse("BouncyCastle"));
        }
        return met ? ExitCode.DONE : ExitCode.FAILED;
    }

    private static long liveHeapBytes() {
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        long least = Long.MAX_VALUE;
        // The serial collector leaves garbage lying in three of four collections.
        for (int i = 0; i < 4; i++) {
            memory.gc();
            least = Math.min(least, memory.getHeapMemoryUsage().getUsed());
        }
        return least;
    }
}

package dev.starling.study.simulate;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.Shell;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.OutputFile;
import dev.starling.study.bench.FigureTable;
import dev.starling.testbed.srp.ClaimsReport;
import dev.starling.testbed.srp.SrpClaims;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code starling simulate srp-claims}. */
@Command(
        header = "Test the claims about the Stream Relay Protocol.",
        description = {
            "Measures dissemination and idle cost, churn, a day's absence among eight times as many peers, a large message, and"
                    + " attacks. Expensive experiments get fewer runs; all together take about twenty CPU"
                    + " minutes. The exit code is 1 if a target is missed.",
            "",
            FigureTable.JSON
        },
        footer = {
            "  starling simulate srp-claims --only spread --runs 5 --sizes 128",
            "  starling simulate srp-claims --only spread --sizes 1024,4096,10000 --report claims.html"
        })
final class SrpClaimsSimulation extends Simulation {
    @Option(
            names = "--only",
            paramLabel = "LIST",
            split = ",",
            description = "Comma-separated experiments: spread (delivery speed), churn"
                    + " (peers leave and join), absence (delivery after a day offline),"
                    + " large (a 1 MiB message), attacks (hostile peers). Default: all.")
    private @Nullable List<String> only;

    @Option(
            names = "--sizes",
            paramLabel = "LIST",
            split = ",",
            description =
                    "Repeat the experiments 'spread' and 'churn' with these numbers of peers too, such as 1024,4096. Each is at least 8; 10000 peers need 6 GB of heap. Default: 1024.")
    private List<Integer> sizes = List.of();

    @Option(
            names = "--flooded",
            paramLabel = "N",
            description =
                    "Number of peers for one variant of the experiment 'absence', which tests whether a message still reaches an offline peer after other traffic has filled all caches. Each peer needs 14 MB of heap. Default: ${DEFAULT-VALUE}.")
    private int flooded = 48;

    @Option(
            names = "--flock",
            paramLabel = "N",
            description =
                    "Instead of the experiments, run one large test that sends a message to N peers (at most 1000000) and prints how it spreads."
                            + " No report is written. Each peer needs up to 300 kB of heap.")
    private @Nullable Integer flock;

    @Option(
            names = "--report",
            paramLabel = "FILE",
            description = "HTML file for the report with tables and plots. Default: ${DEFAULT-VALUE}.")
    private Path report = Path.of("srp-claims.html");

    SrpClaimsSimulation(Shell shell) {
        super(shell, 128, 100);
    }

    @Override
    void checkSettings() {
        if (flock == null) {
            plan(1, 1);
        }
    }

    private SrpClaims.Plan plan(long firstSeed, int runs) {
        return new SrpClaims.Plan(
                Set.copyOf(FigureTable.parts(List.of(SrpClaims.Part.values()), only)),
                peers(),
                sizes.isEmpty() ? List.of(1024) : sizes,
                flooded,
                firstSeed,
                runs);
    }

    @Override
    boolean run(Console console, Progress progress, long firstSeed, int runs) {
        if (flock != null) {
            return flock(flock, console, progress, firstSeed);
        }
        SrpClaims.Plan plan = plan(firstSeed, runs);
        Path folder = report.toAbsolutePath().getParent();
        if (Files.isDirectory(report) || folder == null || !Files.isWritable(folder)) {
            throw new IllegalArgumentException("--report must name a file in a writable folder, not " + report);
        }
        FigureTable table = FigureTable.ofClaims(console);
        ClaimsReport findings = SrpClaims.run(plan, progress::at, table);
        try {
            OutputFile.replace(report, findings.html(plan).getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new CommandFailed("cannot write " + report + ": " + FileProblems.text(e));
        }
        console.note("report with plots: " + report);
        return table.end();
    }

    private boolean flock(int count, Console console, Progress progress, long seed) {
        if (only != null || !sizes.isEmpty()) {
            throw new IllegalArgumentException(
                    "--flock replaces the other experiments, so it cannot be combined with --only or"
                            + " --sizes; leave out --flock or these options");
        }
        FigureTable table = FigureTable.ofClaims(console);
        SrpClaims.flock(count, seed, progress::at, table);
        return table.end();
    }
}

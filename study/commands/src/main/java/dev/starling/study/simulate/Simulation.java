package dev.starling.study.simulate;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.Shell;
import dev.starling.lab.experiment.Crew;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** The base class of the subcommands of {@code starling simulate}, with their common options and exit codes. */
abstract class Simulation extends CliCommand {
    private static final int RUNS_MAX = 10_000;

    @Option(
            names = "--peers",
            paramLabel = "N",
            order = 50,
            description = "Number of simulated peers. Default: ${DEFAULT-VALUE}.")
    private int peers;

    @Option(
            names = {"--runs", "--seeds"},
            paramLabel = "N",
            order = 51,
            description =
                    "Number of times to run the simulation, each time with the next random seed. Default: ${DEFAULT-VALUE}. If only --seed is given, it runs once.")
    private int runs;

    @Option(
            names = "--seed",
            paramLabel = "N",
            order = 52,
            description =
                    "Random seed of the first run; the same seed gives the same result. If it is given without --runs, the simulation runs once. Default: 1.")
    private @Nullable Long seed;

    /**
     * Creates a simulation.
     *
     * @param peers the default number of peers
     * @param runs the default number of runs
     */
    Simulation(Shell shell, int peers, int runs) {
        super(shell);
        this.peers = peers;
        this.runs = runs;
    }

    /**
     * Runs the simulation and prints its results.
     *
     * @return false if a run failed
     * @throws IllegalArgumentException if the options are invalid
     */
    abstract boolean run(Console console, Progress progress, long firstSeed, int count);

    /** Prints a result whose text would only repeat other lines if there is a single run. JSON always has both the runs and the summary. */
    final void printUnlessRedundant(Console console, Supplier<JsonEvent> line, Supplier<String> text) {
        if (console.json() || count() > 1) {
            console.result(line, text);
        }
    }

    final int peers() {
        return peers;
    }

    /** Reports a --peers that this simulation, which always has two peers, cannot honour. */
    final void noteFixedPeers(Console console) {
        if (peers != 2) {
            console.note("--peers " + peers + " has no effect, because this simulation always has two peers;"
                    + " for more, use 'starling simulate nat-mix'");
        }
    }

    final long firstSeed() {
        return seed == null ? 1 : seed;
    }

    /** Returns the number of runs. */
    final int count() {
        // given() lists an option under its longest name.
        int count = seed != null && !given().contains("--seeds") ? 1 : runs;
        if (count < 1 || count > RUNS_MAX) {
            throw usage("--runs and --seeds take 1 to " + RUNS_MAX + ", not " + count);
        }
        return count;
    }

    @Override
    public void checkValues() {
        count();
        try {
            checkSettings();
        } catch (IllegalArgumentException e) {
            throw usage(String.valueOf(e.getMessage()));
        }
    }

    /** Validates this simulation's own options without running it. It may throw {@link IllegalArgumentException}. */
    void checkSettings() {}

    @Override
    public final int run(Console console) {
        int count = count();
        try {
            // No signal handler is installed, because there is nothing to clean up.
            return run(console, new Progress(shell(), true), firstSeed(), count) ? ExitCode.DONE : ExitCode.FAILED;
        } catch (IllegalArgumentException e) {
            throw usage(String.valueOf(e.getMessage()));
        } catch (Crew.Refused e) {
            throw new CommandFailed(String.valueOf(e.getMessage()));
        }
    }

    /** Omits the exit codes, which are the usual ones, so that the help fits one screen. */
    @Override
    public void narrowHelp(CommandSpec whole) {
        whole.usageMessage().exitCodeListHeading("");
        whole.usageMessage().exitCodeList(null);
    }
}

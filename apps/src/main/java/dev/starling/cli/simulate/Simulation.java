package dev.starling.cli.simulate;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.Shell;
import dev.starling.testbed.lab.Crew;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** A subcommand of {@code starling simulate}: what all of them take, and how they end. */
abstract class Simulation extends CliCommand {
    private static final int RUNS_MAX = 10_000;

    @Option(names = "--peers", paramLabel = "N", order = 50, description = "How many peers. Default: ${DEFAULT-VALUE}.")
    private int peers;

    @Option(
            names = {"--runs", "--seeds"},
            paramLabel = "N",
            order = 51,
            description = "Runs, with seeds one after another. Default: ${DEFAULT-VALUE}; 1 with --seed.")
    private int runs;

    @Option(
            names = "--seed",
            paramLabel = "N",
            order = 52,
            description = "The first seed; without --runs it means one run. Default: 1.")
    private @Nullable Long seed;

    /**
     * A simulation that was called.
     *
     * @param peers how many there are unless the user says otherwise
     * @param runs the same of runs
     */
    Simulation(Shell shell, int peers, int runs) {
        super(shell);
        this.peers = peers;
        this.runs = runs;
    }

    /**
     * Runs it and tells.
     *
     * @return false when a run failed
     * @throws IllegalArgumentException where the options mean nothing
     */
    abstract boolean run(Console console, Progress progress, long firstSeed, int count);

    final int peers() {
        return peers;
    }

    final long firstSeed() {
        return seed == null ? 1 : seed;
    }

    /** How many runs. */
    final int count() {
        // An option goes by its longest name here.
        int count = seed != null && !given().contains("--seeds") ? 1 : runs;
        if (count < 1 || count > RUNS_MAX) {
            throw usage("--runs and --seeds take 1 to " + RUNS_MAX + ", not " + count);
        }
        return count;
    }

    @Override
    public final int run(Console console) {
        int count = count();
        try {
            // Signals keep their own meaning, which is the end at once: there is nothing to put in order.
            return run(console, new Progress(shell(), true), firstSeed(), count) ? ExitCode.DONE : ExitCode.FAILED;
        } catch (IllegalArgumentException e) {
            throw usage(String.valueOf(e.getMessage()));
        } catch (Crew.Refused e) {
            throw new CommandFailed(String.valueOf(e.getMessage()));
        }
    }

    /** The exit codes are those of every command; without them the help of a simulation is one screen. */
    @Override
    public void narrow(CommandSpec whole) {
        whole.usageMessage().exitCodeListHeading("");
        whole.usageMessage().exitCodeList(null);
    }
}

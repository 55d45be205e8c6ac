package dev.starling.cli.simulate;

import dev.starling.cli.frame.Share;
import dev.starling.cli.frame.Shell;
import dev.starling.testbed.lab.Experiment;
import dev.starling.testbed.lab.VolunteersExperiment;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code starling simulate volunteers}. */
@Command(
        header = "A job is lent out to volunteers, some of whom lie.",
        description =
                "Prints wrong (the share of units with a wrong result), missing, perLiar, perAnswer, computations (for each unit), time"
                        + " (1: nobody ever waits, nothing is computed twice), caught (liars), banished (honest ones).",
        footer = "  starling simulate volunteers --liars 0.2 --check boinc")
final class VolunteersSimulation extends ExperimentSimulation {
    @Option(
            names = "--check",
            paramLabel = "WORD",
            description =
                    "How results are checked: one, two or three that agree, boinc, or trust, as 'starling compute' does. Default: ${DEFAULT-VALUE}.")
    private String check = "trust";

    @Option(names = "--units", paramLabel = "N", description = "Units of the job. Default: 50 for each peer.")
    private @Nullable Integer units;

    @Option(names = "--seconds", paramLabel = "S", description = "How long a unit takes on average. Default: 60.")
    private @Nullable Double seconds;

    @Option(
            names = "--liars",
            paramLabel = "SHARE",
            converter = Share.class,
            description = "Peers that lie, all the same. Default: 0.")
    private @Nullable Double liars;

    @Option(
            names = "--lying",
            paramLabel = "SHARE",
            converter = Share.class,
            description = "How much of what liars say is wrong, where they lie. Default: 1.")
    private @Nullable Double lying;

    @Option(
            names = "--lies",
            paramLabel = "WORD",
            description =
                    "any-time, when-trusted, or together: where another liar has the same unit. Default: ${DEFAULT-VALUE}.")
    private String lies = "any-time";

    @Option(
            names = "--churn",
            paramLabel = "SHARE",
            description = "Peers that go in an hour without a word, each followed by a new one. Default: 0.")
    private @Nullable Double churn;

    VolunteersSimulation(Shell shell) {
        super(shell, 200);
    }

    @Override
    Experiment experiment() {
        return VolunteersExperiment.of(check, peers(), units, seconds, liars, lying, lies, churn);
    }
}

package dev.starling.study.simulate;

import dev.starling.cli.frame.FractionConverter;
import dev.starling.cli.frame.Shell;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.VolunteersExperiment;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code starling simulate volunteers}. */
@Command(
        header = "Measure result verification in a job with some cheating volunteers.",
        description =
                "Prints wrong (the fraction of units with a wrong result), missing, perLiar, perAnswer, computations (for each unit), time"
                        + " (1 means no idle time and no repeated work), caught (liars) and banished (honest volunteers).",
        footer = "  starling simulate volunteers --liars 0.2 --check boinc")
final class VolunteersSimulation extends ExperimentSimulation {
    @Option(
            names = "--check",
            paramLabel = "WORD",
            description =
                    "How a result is verified. one, two or three: that many volunteers must return it. boinc: two must, but volunteers with a good record are checked less often. trust: two must, or one with a good record, who is spot-checked, as in 'starling compute'. Default: ${DEFAULT-VALUE}.")
    private String check = "trust";

    @Option(
            names = "--units",
            paramLabel = "N",
            description = "Number of inputs (work units) in the job. Default: 50 for each peer.")
    private @Nullable Integer units;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            description = "Mean computing time per unit, in seconds. Default: 60.")
    private @Nullable Double seconds;

    @Option(
            names = "--liars",
            paramLabel = "SHARE",
            converter = FractionConverter.class,
            description =
                    "Fraction of the peers (0 to below 1) that cheat, all with the same wrong results. Default: 0.")
    private @Nullable Double liars;

    @Option(
            names = "--lying",
            paramLabel = "SHARE",
            converter = FractionConverter.class,
            description =
                    "Probability (0 to 1) that a cheating volunteer returns a wrong result in a situation in which it may cheat (see --lies). Default: 1.")
    private @Nullable Double lying;

    @Option(
            names = "--lies",
            paramLabel = "WORD",
            description =
                    "When dishonest volunteers return wrong results: any-time,"
                            + " when-trusted (only after earning trust), or together (only if two cheaters were given the same input). Default: ${DEFAULT-VALUE}.")
    private String lies = "any-time";

    @Option(
            names = "--churn",
            paramLabel = "SHARE",
            description =
                    "Fraction of the peers that silently leave and are replaced per hour, from 0 to 10. Default: 0.")
    private @Nullable Double churn;

    VolunteersSimulation(Shell shell) {
        super(shell, 200);
    }

    @Override
    Experiment experiment() {
        return VolunteersExperiment.of(check, peers(), units, seconds, liars, lying, lies, churn);
    }
}

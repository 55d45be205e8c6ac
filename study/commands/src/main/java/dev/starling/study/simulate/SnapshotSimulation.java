package dev.starling.study.simulate;

import dev.starling.cli.frame.FractionConverter;
import dev.starling.cli.frame.Shell;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Outcome;
import dev.starling.lab.experiment.SnapshotExperiment;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code starling simulate snapshots}. */
@Command(
        header = "Take and verify distributed snapshots of peers that transfer money.",
        description = "The channels lose and retransmit messages. Prints how many snapshots ended (done), include"
                + " everything (complete) and pass each of three checks. The exit code is 1 if there are errors.",
        footer = "  starling simulate snapshots --algorithm lai-yang --churn on --snapshots 3 --runs 1000 --json")
final class SnapshotSimulation extends ExperimentSimulation {
    private static final int PAY_EVERY_MS = 20;

    @Option(
            names = "--algorithm",
            paramLabel = "NAME",
            description = "Snapshot algorithm: chandy-lamport (needs channels that keep"
                    + " message order) or lai-yang (does not). Default: ${DEFAULT-VALUE}.")
    private String algorithm = "chandy-lamport";

    @Option(
            names = "--order",
            paramLabel = "on|off",
            description = "Whether the channels between peers deliver messages in the order"
                    + " of sending. Default: on for chandy-lamport, off for lai-yang.")
    private @Nullable SimulationSwitch order;

    @Option(
            names = "--churn",
            paramLabel = "on|off",
            description = "Whether three peers join and three leave during the run. Default: off.")
    private SimulationSwitch churn = SimulationSwitch.off;

    @Option(
            names = "--channels",
            paramLabel = "on|off",
            description = "Whether snapshots include messages in flight; off makes them"
                    + " incomplete on purpose, to show that the checks notice. Default: on.")
    private SimulationSwitch channels = SimulationSwitch.on;

    @Option(
            names = "--neighbours",
            paramLabel = "N",
            description =
                    "Number of existing peers to which each new peer connects when the network is built. Default: ${DEFAULT-VALUE}.")
    private int degree = 3;

    @Option(
            names = "--snapshots",
            paramLabel = "N",
            description = "Number of snapshots per run, 300 ms apart. Default: ${DEFAULT-VALUE}.")
    private int snapshots = 1;

    @Option(
            names = "--loss",
            paramLabel = "SHARE",
            converter = FractionConverter.class,
            description = "Probability (0 to 0.9) that a message is lost. Default: ${DEFAULT-VALUE}.")
    private double loss = 0.02;

    SnapshotSimulation(Shell shell) {
        super(shell, 10);
    }

    @Override
    boolean holds(Outcome outcome) {
        return outcome.number("errors") == 0;
    }

    @Override
    Experiment experiment() {
        boolean laiYang = switch (algorithm) {
            case "chandy-lamport" -> false;
            case "lai-yang" -> true;
            default ->
                throw new IllegalArgumentException(
                        "--algorithm must be chandy-lamport or lai-yang, not \"" + algorithm + "\"");
        };
        return new SnapshotExperiment(
                laiYang,
                peers(),
                degree,
                loss,
                order == null ? laiYang : order == SimulationSwitch.off,
                churn == SimulationSwitch.on,
                channels == SimulationSwitch.on,
                snapshots,
                PAY_EVERY_MS);
    }
}

package dev.starling.study.simulate;

import dev.starling.cli.frame.FractionConverter;
import dev.starling.cli.frame.Shell;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Simulations;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code starling simulate anti-entropy}. */
@Command(
        header = "Anti-entropy: in each round, every peer synchronizes with a random partner.",
        description = "Prints the fraction of peers that still lack the item after each round (residueByRound)"
                + " beside its prediction (theoryByRound), the rounds until all have it, and the copies sent per"
                + " peer.",
        footer = "  starling simulate anti-entropy --mode pull --informed 0.9 --peers 10000")
final class AntiEntropySimulation extends ExperimentSimulation {
    @Option(
            names = "--mode",
            paramLabel = "MODE",
            description = "Direction of the exchange: push (a peer sends what it has), pull (it"
                    + " asks for what it lacks) or push-pull (both). Default: ${DEFAULT-VALUE}.")
    private String mode = "push";

    @Option(
            names = "--informed",
            paramLabel = "SHARE",
            converter = FractionConverter.class,
            description =
                    "Fraction of the peers (0 to 1) that have the message at the start. Default: exactly one peer has it.")
    private double informed;

    @Mixin
    private final FaultOptions faults = new FaultOptions();

    AntiEntropySimulation(Shell shell) {
        super(shell, 1000);
    }

    @Override
    Experiment experiment() {
        return Simulations.repair(mode, peers(), informed, faults.loss, faults.dead, null, false);
    }
}

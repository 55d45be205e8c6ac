package dev.starling.study.simulate;

import dev.starling.cli.frame.Shell;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Simulations;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code starling simulate bimodal}. */
@Command(
        header = "Bimodal multicast: one lossy broadcast, then repair by anti-entropy.",
        description = "Prints the fraction of peers that still lack the item after each round (residueByRound)"
                + " beside its prediction (theoryByRound), the rounds until all have it, and the copies sent per"
                + " peer.",
        footer = "  starling simulate bimodal --loss 0.2 --offered 5 --peers 1000 --json")
final class BimodalSimulation extends ExperimentSimulation {
    @Option(
            names = "--offered",
            paramLabel = "ROUNDS",
            description = "Number of repair rounds for which a peer keeps a message and"
                    + " offers it to peers that missed it. Default: ${DEFAULT-VALUE}.")
    private int offered = 10;

    @Mixin
    private final FaultOptions faults = new FaultOptions();

    BimodalSimulation(Shell shell) {
        super(shell, 1000);
    }

    @Override
    Experiment experiment() {
        return Simulations.repair("push", peers(), 0, faults.loss, faults.dead, offered, true);
    }
}

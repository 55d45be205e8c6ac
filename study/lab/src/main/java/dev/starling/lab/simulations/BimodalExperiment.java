package dev.starling.lab.simulations;

import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Outcome;
import dev.starling.lab.experiment.Parameters;
import dev.starling.lab.experiment.Simulation;
import dev.starling.overlay.epidemic.antientropy.AntiEntropyConfig;
import java.util.List;

/** Runs a {@link RepairExperiment} that starts with a lossy multicast, and repairs it by pushing. */
public final class BimodalExperiment extends Simulation implements Experiment {
    private static final About ABOUT = new About(
            "Bimodal multicast: one lossy broadcast, then repair by anti-entropy.",
            """
            Prints the fraction of peers that still lack the item after each round (residueByRound) beside its prediction \
            (theoryByRound), the rounds until all have it, and the copies sent per peer.
            """,
            List.of("--loss 0.2 --offered 5 --peers 1000 --json"),
            RepairExperiment.LABELS);

    private final int peers = parameters.peers(1000);
    private final int offered = parameters
            .integer("--offered", 10)
            .atLeast(1)
            .help("Number of repair rounds for which a peer offers a message to peers that missed it.");
    private final double dead = parameters.dead();
    private final double loss = parameters.loss();

    public BimodalExperiment(Parameters parameters) {
        super(parameters, ABOUT);
    }

    @Override
    public Outcome run(long seed) {
        return new RepairExperiment(AntiEntropyConfig.Mode.PUSH, peers, 0, loss, dead, offered, /* bimodal= */ true)
                .run(seed);
    }
}

package dev.starling.lab.simulations;

import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Outcome;
import dev.starling.lab.experiment.Parameters;
import dev.starling.lab.experiment.Simulation;
import dev.starling.overlay.epidemic.antientropy.AntiEntropyConfig;
import java.util.List;

/** Runs a {@link RepairExperiment} in which some peers start with the item, and offer it without a time limit. */
public final class AntiEntropyExperiment extends Simulation implements Experiment {
    private static final About ABOUT = new About(
            "Anti-entropy: in each round, every peer synchronizes with a random partner.",
            """
            Prints the fraction of peers that still lack the item after each round (residueByRound) beside its prediction \
            (theoryByRound), the rounds until all have it, and the copies sent per peer.
            """,
            List.of("--mode pull --informed 0.9 --peers 10000"),
            RepairExperiment.LABELS);

    private final int peers = parameters.peers(1000);
    private final AntiEntropyConfig.Mode mode = parameters
            .choice("--mode", AntiEntropyConfig.Mode.PUSH)
            .help(
                    "Direction of the exchange: push (a peer sends what it has), pull (it asks for what it lacks) or push-pull (both).");
    private final double informed = parameters
            .share("--informed", 0)
            .help("Fraction of the peers that have the message at the start; at least one peer has it.");
    private final double dead = parameters.dead();
    private final double loss = parameters.loss();

    public AntiEntropyExperiment(Parameters parameters) {
        super(parameters, ABOUT);
    }

    @Override
    public Outcome run(long seed) {
        return new RepairExperiment(mode, peers, informed, loss, dead, AntiEntropyConfig.FOREVER, /* bimodal= */ false)
                .run(seed);
    }
}

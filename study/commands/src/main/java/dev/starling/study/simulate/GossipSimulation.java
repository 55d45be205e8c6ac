package dev.starling.study.simulate;

import dev.starling.cli.frame.Shell;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Simulations;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code starling simulate gossip}. */
@Command(
        header = "Gossip: an item spreads in rounds among peers that all know each other.",
        description = "Prints the fraction of peers that have the item after each round (infectedByRound) and at the"
                + " end (reach), the rounds until 99.9 percent and all of them have it, and the messages per"
                + " peer.",
        footer = {
            "  starling simulate gossip --mode push --fanout 1 --peers 10000 --loss 0.5 --runs 20",
            "  starling simulate gossip --mode push --fanout 3 --policy die --dead 0.3 --json"
        })
final class GossipSimulation extends ExperimentSimulation {
    @Option(
            names = "--mode",
            paramLabel = "MODE",
            description = "Direction of the exchange: push (a peer sends what it has), pull (it"
                    + " asks for what it lacks) or push-pull (both). Default: ${DEFAULT-VALUE}.")
    private String mode = "push";

    @Option(
            names = "--fanout",
            paramLabel = "N",
            description = "Number of random peers that a peer contacts per round. Default: ${DEFAULT-VALUE}.")
    private int fanout = 1;

    @Option(
            names = "--policy",
            paramLabel = "WORD",
            description =
                    "How long a peer passes on a message after receiving it: forever (in every later round), or die (in one round, after which it stops). Default: ${DEFAULT-VALUE}.")
    private String policy = "forever";

    @Mixin
    private final FaultOptions faults = new FaultOptions();

    GossipSimulation(Shell shell) {
        super(shell, 1000);
    }

    @Override
    Experiment experiment() {
        return Simulations.gossip(mode, policy, fanout, peers(), faults.dead, faults.loss);
    }
}

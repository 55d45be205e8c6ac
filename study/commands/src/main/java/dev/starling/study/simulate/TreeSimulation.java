package dev.starling.study.simulate;

import dev.starling.cli.frame.FractionConverter;
import dev.starling.cli.frame.Shell;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Simulations;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code starling simulate tree}. */
@Command(
        header = "Measure how a broadcast tree recovers from failures.",
        description = "One item is published right after the failure, and another after the repair. Prints the"
                + " fraction of peers that each reaches (reach, reachHealed), the surplus copies (redundancy),"
                + " and the time that the repair takes (convergenceMs).",
        footer = "  starling simulate tree --protocol plumtree --peers 1000 --dead 0.1")
final class TreeSimulation extends ExperimentSimulation {
    @Option(
            names = "--protocol",
            paramLabel = "NAME",
            description = "Tree protocol: stp (Ethernet's spanning tree, 802.1D), rstp"
                    + " (its rapid version, 802.1w), plumtree (a tree repaired"
                    + " by gossip), or bfs (a breadth-first tree without repair)." + " Default: ${DEFAULT-VALUE}.")
    private String protocol = "stp";

    @Option(
            names = "--graph",
            paramLabel = "KIND",
            description = "Topology: regular:D (D links per peer), random:D (D links on average),"
                    + " or powerlaw:EXPONENT (a few peers have many links; exponent 1 to 10)."
                    + " Default: ${DEFAULT-VALUE}.")
    private String graph = "regular:6";

    @Option(
            names = "--dead",
            paramLabel = "SHARE",
            converter = FractionConverter.class,
            description = "Fraction of the peers (0 to below 1) that fail silently once the tree is built. Default: 0.")
    private double dead;

    @Option(
            names = "--failure",
            paramLabel = "WORD",
            description = "What fails once the tree is built: peers (the fraction given"
                    + " by --dead), root (the tree's root) or link (one of its links)."
                    + " root and link need stp or rstp. Default: ${DEFAULT-VALUE}.")
    private String failure = "peers";

    @Option(
            names = "--told",
            paramLabel = "on|off",
            description = "Whether the neighbours of a failed peer detect the failure immediately. Default: off.")
    private SimulationSwitch notified = SimulationSwitch.off;

    @Option(
            names = "--threshold",
            paramLabel = "HOPS",
            description = "For plumtree: a peer changes its parent in the tree if a neighbour"
                    + " offers a path that is this many hops shorter; 0 for never." + " Default: 7.")
    private @Nullable Integer threshold;

    @Option(
            names = "--between",
            paramLabel = "N",
            description = "Number of messages published between the failure and the final"
                    + " measurement; plumtree needs them to repair its tree. Default: 0.")
    private int between;

    TreeSimulation(Shell shell) {
        super(shell, 1000);
    }

    @Override
    Experiment experiment() {
        return Simulations.tree(
                protocol, graph, peers(), dead, failure, notified == SimulationSwitch.on, threshold, between);
    }
}

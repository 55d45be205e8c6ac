package dev.starling.lab.simulations;

import dev.starling.lab.PeerRoles;
import dev.starling.lab.Theory;
import dev.starling.lab.crowd.Graph;
import dev.starling.lab.crowd.RunSeeds;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.GraphKind;
import dev.starling.lab.experiment.Outcome;
import dev.starling.lab.experiment.Parameters;
import dev.starling.lab.experiment.Simulation;
import dev.starling.lab.tree.BreadthFirstTreeNetwork;
import dev.starling.lab.tree.PlumtreeNetwork;
import dev.starling.lab.tree.RstpNetwork;
import dev.starling.lab.tree.SpanningTreeNetwork;
import dev.starling.lab.tree.TreeNetwork;
import dev.starling.overlay.tree.plumtree.PlumtreeConfig;
import java.util.List;

/**
 * Measures the effect of a failure on a broadcast tree over a random graph. The tree is built, the failure is injected
 * (by default, several peers crash at once), and one item is published before any repair. After a repair period,
 * another item is published. The outcome contains:
 *
 * <ul>
 *   <li>{@code reach}, {@code reachHealed}: the fraction of live peers that the first and the last item reach;
 *   <li>{@code redundancy}: the copies of the first item per receiver, minus 1, which is 0 for a tree;
 *       {@code redundancyFirst}: the same for the item that built the tree;
 *   <li>{@code lastHop}, {@code lastHopHealed}: the highest hop count of the first and the last item;
 *       {@code excessHops}: by how much the latter exceeds the shortest path to the farthest live peer;
 *   <li>{@code convergenceMs}: the time until the tree is stable again (stp, rstp) or the first item's last delivery
 *       (the others); {@code buildMs}: the time to build the initial tree;
 *   <li>{@code controlMessages}: all messages of the run other than items;
 *   <li>{@code theory}: for bfs, the {@code reach} predicted by the sum of (1 − δ)^depth.
 * </ul>
 *
 * <p>Links take 10 ms. For RSTP, {@code convergenceMs} ends when the last link of the tree forwards items. Even without its limit on
 * bursts, RSTP recovers slowly from the root's failure, because two bridges that select each other as the path to the root wait for three
 * hello times.
 */
public final class TreeExperiment extends Simulation implements Experiment {
    private static final About ABOUT = new About(
            "Measure how a broadcast tree recovers from failures.",
            """
            One item is published right after the failure, and another after the repair. Prints the fraction of peers that \
            each reaches (reach, reachHealed), the surplus copies (redundancy), and the time that the repair takes \
            (convergenceMs).
            """,
            List.of("--protocol plumtree --peers 1000 --dead 0.1"),
            """
            buildMs = Time to build the tree, ms
            controlMessages = Control messages
            convergenceMs = Time to recover, ms
            excessHops = Hops above the shortest paths
            lastHop = Hops to the farthest peer
            lastHopHealed = Hops to the farthest peer after repair
            reach = Share reached right after the failure
            reachHealed = Share reached after repair
            redundancy = Surplus copies per peer
            redundancyFirst = Surplus copies of the first message
            redundancyHealed = Surplus copies after repair
            theory = Predicted share
            """);

    private static final int SPREAD_TICKS = 10_000;

    /** The protocol that builds the tree. */
    private enum Protocol {
        /** The Spanning Tree Protocol (802.1D), rooted at the peer with the lowest number. */
        STP,
        /** The Rapid Spanning Tree Protocol (802.1D-2004). */
        RSTP,
        /** Plumtree, which prunes a flood to a tree and repairs it with lazy announcements. */
        PLUMTREE,
        /** The breadth-first tree of the source, as a baseline without repair. */
        BFS
    }

    /** The kind of failure. */
    private enum Failure {
        /** A random fraction of the peers crashes. */
        PEERS,
        /** The root crashes. */
        ROOT,
        /** A random link of the tree breaks, and both ends are notified. */
        LINK
    }

    private final int peers = parameters.peers(1000);
    private final Protocol protocol = parameters
            .choice("--protocol", Protocol.STP)
            .help("Tree protocol: stp (Ethernet's spanning tree, 802.1D), rstp (its rapid version, 802.1w),"
                    + " plumtree (a tree repaired by gossip), or bfs (a breadth-first tree without repair).");
    private final GraphKind graph = parameters.graph("regular:6");
    private final Failure failure = parameters
            .choice("--failure", Failure.PEERS)
            .help("What fails once the tree is built: peers (the fraction given by --dead), root (the tree's root)"
                    + " or link (one of its links). root and link need stp or rstp.");
    private final double dead =
            parameters.share("--dead", 0).below(1).help("Fraction of the peers that fail once the tree is built.");
    private final boolean told = parameters
            .onOff("--told", false)
            .help("Whether the neighbours of a failed peer detect the failure immediately.");
    private final int threshold = parameters
            .integer("--threshold", PlumtreeConfig.DEFAULT.thresholdHops())
            .atLeast(0)
            .help("A plumtree peer changes its parent for a path that is this many hops shorter; 0 for never.");
    private final int between = parameters
            .integer("--between", 0)
            .atLeast(0)
            .help("Number of messages between the failure and the last one; plumtree needs them to repair its tree.");

    public TreeExperiment(Parameters parameters) {
        super(parameters, ABOUT);
        require(
                failure == Failure.PEERS || dead == 0,
                "--dead requires --failure peers; it cannot be combined with the failure of the root or a link");
        require(
                failure == Failure.PEERS || protocol == Protocol.STP || protocol == Protocol.RSTP,
                "--failure root and --failure link require --protocol stp or rstp");
    }

    @Override
    public Outcome run(long seed) {
        RunSeeds seeds = new RunSeeds(seed);
        Graph drawn = graph.draw(peers, seeds.topology());
        PeerRoles cast = new PeerRoles(seeds, peers, dead);
        int drawnSource = cast.source();
        int source = failure == Failure.ROOT && drawnSource == TreeNetwork.ROOT ? TreeNetwork.ROOT + 1 : drawnSource;
        TreeNetwork crowd = switch (protocol) {
            case STP -> new SpanningTreeNetwork(seeds, drawn);
            case RSTP -> new RstpNetwork(seeds, drawn);
            case PLUMTREE ->
                new PlumtreeNetwork(seeds, drawn, threshold == 0 ? PlumtreeConfig.NO_OPTIMIZATION : threshold);
            case BFS -> new BreadthFirstTreeNetwork(seeds, drawn, source);
        };
        int buildMs = crowd.build(source);
        TreeNetwork.BroadcastStats first = crowd.lastCopies();
        int living = fail(cast, crowd, drawn);
        int killed = crowd.crowd().tick();
        TreeNetwork.BroadcastStats broken = crowd.publish(source, SPREAD_TICKS);
        int mended = crowd.repair();
        for (int i = 0; i < between; i++) {
            crowd.publish(source, SPREAD_TICKS);
        }
        TreeNetwork.BroadcastStats healed = crowd.publish(source, SPREAD_TICKS);
        return new Outcome(seed)
                .with("reach", (double) broken.reached() / living)
                .with("reachHealed", (double) healed.reached() / living)
                .with("redundancy", broken.redundancy())
                .with("redundancyFirst", first == null ? Double.NaN : first.redundancy())
                .with("redundancyHealed", healed.redundancy())
                .with("lastHop", broken.lastHop())
                .with("lastHopHealed", healed.lastHop())
                .with("excessHops", healed.lastHop() - crowd.shortest(drawn, source))
                .with("convergenceMs", dead == 0 && failure == Failure.PEERS ? buildMs : Math.max(0, mended - killed))
                .with("buildMs", buildMs)
                .with("controlMessages", crowd.controlMessages())
                .with(
                        "theory",
                        protocol == Protocol.BFS
                                ? Theory.treeReach(drawn.distances(source), 1 - dead) / living
                                : Double.NaN);
    }

    /** Injects the failure and returns the number of live peers. */
    private int fail(PeerRoles cast, TreeNetwork crowd, Graph drawn) {
        switch (failure) {
            case PEERS -> cast.killIn(crowd.crowd());
            case ROOT -> crowd.crowd().kill(TreeNetwork.ROOT);
            case LINK -> {
                int child = cast.other(TreeNetwork.ROOT);
                crowd.cut(child, crowd.parentOf(child));
            }
        }
        if (told) {
            crowd.notifyNeighboursOfFailures(drawn);
        }
        return crowd.crowd().alive();
    }
}

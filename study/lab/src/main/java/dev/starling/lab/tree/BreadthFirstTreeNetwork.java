package dev.starling.lab.tree;

import dev.starling.lab.crowd.Crowd;
import dev.starling.lab.crowd.CrowdWatch;
import dev.starling.lab.crowd.Graph;
import dev.starling.lab.crowd.RunSeeds;
import dev.starling.overlay.epidemic.Delivered;
import dev.starling.overlay.epidemic.Publish;
import dev.starling.overlay.epidemic.flood.FloodConfig;
import dev.starling.overlay.epidemic.flood.FloodMachine;
import dev.starling.overlay.epidemic.flood.FloodMessage;
import java.util.Arrays;

/** A simulated network that floods over the links of a precomputed breadth-first tree. */
public final class BreadthFirstTreeNetwork extends TreeNetwork implements CrowdWatch<FloodMessage, Delivered> {
    private final Crowd<FloodMessage, Publish, Delivered> crowd;

    public BreadthFirstTreeNetwork(RunSeeds seeds, Graph graph, int source) {
        int[][] rows = tree(graph, source);
        FloodConfig config = FloodConfig.DEFAULT.neighboursMax(graph.size());
        crowd = new Crowd<>(seeds, graph.size(), LINKS, p -> new FloodMachine(config, rows[p]), this);
    }

    /** Returns the parent and children of each peer. */
    private static int[][] tree(Graph graph, int source) {
        int[] distance = graph.distances(source);
        int[][] rows = new int[graph.size()][0];
        for (int peer = 0; peer < graph.size(); peer++) {
            for (int neighbour : graph.neighbours(peer)) {
                if (distance[neighbour] == distance[peer] - 1) {
                    append(rows, peer, neighbour);
                    append(rows, neighbour, peer);
                    break;
                }
            }
        }
        return rows;
    }

    private static void append(int[][] rows, int peer, int neighbour) {
        rows[peer] = Arrays.copyOf(rows[peer], rows[peer].length + 1);
        rows[peer][rows[peer].length - 1] = neighbour;
    }

    @Override
    public Crowd<?, Publish, ?> crowd() {
        return crowd;
    }

    @Override
    public int build(int source) {
        return 0;
    }

    @Override
    public int repair() {
        return lastArrivalTick();
    }

    @Override
    public void sent(int from, int to, FloodMessage message) {
        itemSent(message.item());
    }

    @Override
    public void event(int peer, int tick, Delivered event) {
        arrived(event.item(), event.hops(), tick);
    }
}

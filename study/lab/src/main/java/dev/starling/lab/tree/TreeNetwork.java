package dev.starling.lab.tree;

import dev.starling.core.Bytes;
import dev.starling.internal.core.overlay.OverlayInput;
import dev.starling.lab.crowd.Crowd;
import dev.starling.lab.crowd.Graph;
import dev.starling.lab.crowd.Links;
import dev.starling.overlay.epidemic.Item;
import dev.starling.overlay.epidemic.Publish;
import java.util.ArrayDeque;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A simulated network that maintains a broadcast tree, with the operations that experiments need for all tree
 * protocols.
 */
public abstract class TreeNetwork {
    /** The latency of a link, in ticks of one millisecond. */
    static final int LATENCY_TICKS = 10;

    static final Links LINKS = new Links(0, LATENCY_TICKS, LATENCY_TICKS);

    /** The peer with the lowest number, which is the root of every spanning tree while it is alive. */
    public static final int ROOT = 0;

    /** The statistics of one broadcast. */
    public record BroadcastStats(long id, long sent, int reached, int lastHop) {
        /** Returns the number of redundant copies per peer reached, or NaN if no other peer was reached. */
        public double redundancy() {
            return reached < 2 ? Double.NaN : (double) sent / (reached - 1) - 1;
        }
    }

    private double control;
    private long id;
    private long sent;
    private int reached;
    private int lastHop;
    private int lastArrivalTick;
    private @Nullable BroadcastStats last;

    /** Returns the underlying simulator. */
    public abstract Crowd<?, Publish, ?> crowd();

    /** Builds the tree and returns the time taken, in ticks. */
    public abstract int build(int source);

    /** Lets the tree repair itself and returns the tick of the last repair event. */
    public abstract int repair();

    /** Returns a peer's next hop towards the root, or the peer itself if it has none. */
    public int parentOf(int peer) {
        return peer;
    }

    /** Breaks a link and notifies both ends. */
    public final void cut(int one, int other) {
        crowd().feed(one, new OverlayInput.LinkDown<>(other));
        crowd().feed(other, new OverlayInput.LinkDown<>(one));
    }

    /** Notifies the neighbours of dead peers that their links are down. */
    public final void notifyNeighboursOfFailures(Graph graph) {
        for (int peer = 0; peer < graph.size(); peer++) {
            for (int neighbour : graph.neighbours(peer)) {
                if (crowd().alive(peer) && !crowd().alive(neighbour)) {
                    crowd().feed(peer, new OverlayInput.LinkDown<>(neighbour));
                }
            }
        }
    }

    /** Returns the distance in hops to the farthest live peer, using shortest paths over live peers. */
    public final int shortest(Graph graph, int source) {
        int[] distance = new int[graph.size()];
        Arrays.fill(distance, -1);
        distance[source] = 0;
        ArrayDeque<Integer> border = new ArrayDeque<>();
        border.add(source);
        int last = source;
        while (!border.isEmpty()) {
            last = border.remove();
            for (int neighbour : graph.neighbours(last)) {
                if (distance[neighbour] < 0 && crowd().alive(neighbour)) {
                    distance[neighbour] = distance[last] + 1;
                    border.add(neighbour);
                }
            }
        }
        return distance[last];
    }

    /** Publishes one item and runs the simulation for the given number of ticks. */
    public final BroadcastStats publish(int source, int ticks) {
        id++;
        sent = 0;
        reached = 0;
        lastHop = 0;
        crowd().command(source, new Publish(new Item(id, Bytes.EMPTY)));
        crowd().run(crowd().tick() + ticks);
        last = new BroadcastStats(id, sent, reached, lastHop);
        return last;
    }

    /** Returns the statistics of the last broadcast. */
    public final @Nullable BroadcastStats lastCopies() {
        return last;
    }

    public final double controlMessages() {
        return control;
    }

    final int lastArrivalTick() {
        return lastArrivalTick;
    }

    final void controlSent() {
        control++;
    }

    /** Counts a sent copy, unless it belongs to an earlier item. */
    final void itemSent(Item item) {
        if (item.id() == id) {
            sent++;
        }
    }

    final void arrived(Item item, int hops, int tick) {
        if (item.id() == id) {
            reached++;
            lastHop = Math.max(lastHop, hops);
            lastArrivalTick = tick;
        }
    }
}

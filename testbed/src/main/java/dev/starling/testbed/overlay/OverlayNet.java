package dev.starling.testbed.overlay;

import dev.starling.testbed.Topology;
import dev.starling.testbed.overlay.OverlayPicture.Node;
import dev.starling.testbed.overlay.OverlayPicture.Walk;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;

/** The peers of one overlay, and what they did in a round. Driven by one thread. */
interface OverlayNet extends AutoCloseable {
    /** Starts a peer, which joins by itself; returns its number, counted from 0. */
    int add();

    /** Whether all peers that are up are where they should be: linked, or logged in. */
    boolean settled();

    /** Ends a peer as a killed process ends. */
    void kill(int number);

    /** Ends the server; only where there is one. */
    default void killServer() {
        throw new IllegalArgumentException(
                "there is no server in this overlay; kill root, a share such as 30%, or a peer");
    }

    /** Whether there was a server, and it is dead. */
    default boolean isServerDown() {
        return false;
    }

    /** The peer at the root of what is spread. */
    default int root() {
        throw new IllegalArgumentException("there is no root in this overlay; kill a share such as 30%, or a peer");
    }

    /** Only peers of the same part still reach each other; all others form one more. */
    default void partition(List<List<Integer>> parts) {
        throw new IllegalArgumentException("a partition goes with gossipsub and kademlia");
    }

    /** Ends a partition. */
    default void heal() {
        throw new IllegalArgumentException("a partition goes with gossipsub and kademlia");
    }

    /**
     * Starts peers that work against the others.
     *
     * @return what they do, in words
     */
    default String hostile(int count) {
        throw new IllegalArgumentException("hostile peers go with gossipsub and kademlia");
    }

    /** The numbers of those that are up. */
    SortedSet<Integer> alive();

    /** Links between peers, each counted at both ends. */
    int linkEnds();

    /** Publishes a message, or begins searches; what was begun before counts no more. */
    void begin();

    /** Brings the job's traffic up to date, where that is not done as it flows. */
    default void count() {}

    /** What has become of it so far. */
    Reach reach();

    /** How it looks. */
    default Scene scene() {
        return new Scene(nodes(), List.of(), List.of(), "");
    }

    /** Those that are up, in the order of their numbers around a ring. */
    default List<Node> nodes() {
        List<Node> nodes = new ArrayList<>();
        SortedSet<Integer> alive = alive();
        int all = alive.isEmpty() ? 1 : alive.last() + 1;
        alive.forEach(number -> nodes.add(new Node(number, (double) number / all, false, Double.NaN)));
        return nodes;
    }

    /** What a net has for an {@link OverlayPicture}. */
    record Scene(List<Node> peers, List<Topology.Edge> links, List<Walk> walks, String cut) {}

    @Override
    void close();

    /**
     * What has been reached.
     *
     * @param wanted peers that should have the message, or searches
     * @param possible of these, those that can be reached by anybody: whose file somebody else has
     * @param reached of these, those that were
     * @param hopsMax the most links that something came over
     * @param latencyMsP50 to half of those reached; NaN for none
     * @param latencyMsMax to the last; NaN for none
     */
    record Reach(int wanted, int possible, int reached, int hopsMax, double latencyMsP50, double latencyMsMax) {
        boolean whole() {
            return reached >= possible;
        }
    }
}

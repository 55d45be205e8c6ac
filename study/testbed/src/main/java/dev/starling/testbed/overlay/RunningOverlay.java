package dev.starling.testbed.overlay;

import dev.starling.testbed.observe.Edge;
import dev.starling.testbed.overlay.OverlayPicture.Node;
import dev.starling.testbed.overlay.OverlayPicture.Walk;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;

/** The peers of one overlay and the results of their current round. It is used by one thread. */
interface RunningOverlay extends AutoCloseable {
    /** Starts a peer, which joins by itself; returns its number, counted from 0. */
    int add();

    /** Returns whether all running peers are linked or logged in. */
    boolean settled();

    /** Stops a peer as if its process were killed. */
    void kill(int number);

    /** Returns the details of the current round's lookups, if the overlay is a DHT. */
    default List<LookupDetail> lookups() {
        return List.of();
    }

    /** Stops the server, if the overlay has one. */
    default void killServer() {
        throw new IllegalArgumentException(
                "there is no server in this overlay; kill root, a percentage such as 30%, or a peer's number");
    }

    /** Returns whether the overlay has a server that was killed. */
    default boolean isServerDown() {
        return false;
    }

    /** Returns the peer at the root of the broadcasts. */
    default int root() {
        throw new IllegalArgumentException(
                "there is no root in this overlay; kill a percentage such as 30%, or a peer's number");
    }

    /**
     * Partitions the network so that only peers in the same part reach each other. The unlisted peers form one more
     * part.
     */
    default void partition(List<List<Integer>> parts) {
        throw new IllegalArgumentException(
                "a partition works only with gossipsub and kademlia; start one of these overlays to use it");
    }

    /** Ends a partition. */
    default void heal() {
        throw new IllegalArgumentException(
                "a partition works only with gossipsub and kademlia; start one of these overlays to use it");
    }

    /**
     * Starts malicious peers.
     *
     * @return a description of their behaviour
     */
    default String hostile(int count) {
        throw new IllegalArgumentException(
                "hostile peers work only with gossipsub and kademlia; start one of these overlays to use them");
    }

    /** Returns the numbers of the running peers. */
    SortedSet<Integer> alive();

    /** Returns the number of links, counting each at both ends. */
    int linkEnds();

    /** Starts a round by publishing a message or starting searches. The previous round's results are discarded. */
    void begin();

    /** Updates the job's traffic counters, for overlays that do not count continuously. */
    default void count() {}

    /** Returns the results of the current round so far. */
    Reach reach();

    /** Returns the current state for the visualization. */
    default Scene scene() {
        return new Scene(nodes(), List.of(), List.of(), "");
    }

    /** Returns the running peers, placed on a ring in the order of their numbers. */
    default List<Node> nodes() {
        List<Node> nodes = new ArrayList<>();
        SortedSet<Integer> alive = alive();
        int all = alive.isEmpty() ? 1 : alive.last() + 1;
        alive.forEach(number -> nodes.add(new Node(number, (double) number / all, false, Double.NaN)));
        return nodes;
    }

    /** An overlay's contribution to an {@link OverlayPicture}. */
    record Scene(List<Node> peers, List<Edge> links, List<Walk> walks, String cut) {}

    @Override
    void close();

    /**
     * The coverage of a round.
     *
     * @param wanted the number of recipients or searches
     * @param possible how many of them can succeed, such as searches for a file that another peer has
     * @param reached how many of them succeeded
     * @param hopsMax the highest hop count
     * @param latencyMsP50 the median latency, or NaN if none succeeded
     * @param latencyMsMax the highest latency, or NaN if none succeeded
     */
    record Reach(int wanted, int possible, int reached, int hopsMax, double latencyMsP50, double latencyMsMax) {
        boolean whole() {
            return reached >= possible;
        }
    }
}

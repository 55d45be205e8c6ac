package dev.starling.overlay.tree.rstp;

/**
 * A spanning tree priority vector (802.1D-2004 §17.5). Vectors are compared lexicographically, and the smaller one is
 * better.
 *
 * @param root the number of the root bridge
 * @param cost the path cost from the designated bridge to the root
 * @param bridge the designated bridge, which sends the vector
 * @param port the designated port, on which it is sent
 */
public record PriorityVector(int root, long cost, int bridge, int port) implements Comparable<PriorityVector> {
    @Override
    public int compareTo(PriorityVector other) {
        int order = Integer.compare(root, other.root);
        if (order == 0) {
            order = Long.compare(cost, other.cost);
        }
        if (order == 0) {
            order = Integer.compare(bridge, other.bridge);
        }
        return order == 0 ? Integer.compare(port, other.port) : order;
    }

    boolean betterThan(PriorityVector other) {
        return compareTo(other) < 0;
    }

    /**
     * Returns whether both vectors come from the same bridge and port. If so, the later vector replaces the earlier one
     * even if it is worse.
     */
    boolean sameDesignatedPort(PriorityVector other) {
        return bridge == other.bridge && port == other.port;
    }
}

package dev.starling.filesharing.gnutella.walk;

/** A peer's local knowledge of the content and capacities of itself and its neighbours. */
public interface Surroundings {
    /** The result of {@link #holder} when no holder is known. */
    int NOBODY = -1;

    /**
     * Returns the peer that holds the key: the local peer or, with one-hop replication, a neighbour. Returns
     * {@link #NOBODY} if no holder is known.
     */
    int holder(long key);

    /**
     * Returns a neighbour's capacity. Biased walkers visit the highest capacity first. By default, all capacities are
     * equal.
     */
    default int capacity(int neighbour) {
        return 1;
    }

    /** Returns whether walks are biased by capacity. */
    default boolean biased() {
        return false;
    }
}

package dev.starling.overlay.epidemic;

import java.util.Arrays;

/** A bounded set of the peers to which a machine has links, in insertion order. */
public final class Neighbours {
    private final int max;
    private int[] peers;
    private int size;

    /**
     * Creates a set with the given peers.
     *
     * @param max the maximum number of neighbours
     * @param peers the initial neighbours; the array is not copied, because a simulation may hold a million of these
     *     sets
     */
    public Neighbours(int max, int... peers) {
        if (peers.length > max) {
            throw new IllegalArgumentException(
                    "at most " + max + " neighbours are allowed, but " + peers.length + " were given");
        }
        this.max = max;
        this.peers = peers;
        size = peers.length;
    }

    /** Returns the number of neighbours. */
    public int size() {
        return size;
    }

    /** Returns the neighbour at the given zero-based index. */
    public int at(int index) {
        return peers[index];
    }

    /** Returns whether there is a link to the peer. */
    public boolean contains(int peer) {
        return indexOf(peer) >= 0;
    }

    /**
     * Adds a peer.
     *
     * @return false if the set is full or already contains the peer
     */
    public boolean add(int peer) {
        if (size == max || contains(peer)) {
            return false;
        }
        if (size == peers.length) {
            peers = Arrays.copyOf(peers, Math.min(max, Math.max(4, 2 * size)));
        }
        peers[size++] = peer;
        return true;
    }

    /**
     * Removes a peer and preserves the order of the others.
     *
     * @return whether the set contained the peer
     */
    public boolean remove(int peer) {
        int index = indexOf(peer);
        if (index < 0) {
            return false;
        }
        System.arraycopy(peers, index + 1, peers, index, --size - index);
        return true;
    }

    private int indexOf(int peer) {
        for (int i = 0; i < size; i++) {
            if (peers[i] == peer) {
                return i;
            }
        }
        return -1;
    }
}

package dev.starling.filesharing.gnutella;

import dev.starling.filesharing.gnutella.GnutellaMessage.Pong;

/** The most recent Pongs from one neighbour. */
final class PongCache {
    private final Pong[] ring;
    private int next;
    private int size;

    PongCache(int capacity) {
        ring = new Pong[capacity];
    }

    /**
     * Adds a Pong. It replaces the Pong with the same address if there is one, and otherwise the oldest Pong of a full
     * cache.
     */
    void put(Pong pong) {
        for (int i = 0; i < size; i++) {
            if (ring[i].address().equals(pong.address())) {
                ring[i] = pong;
                return;
            }
        }
        ring[next] = pong;
        next = (next + 1) % ring.length;
        size = Math.min(size + 1, ring.length);
    }

    int size() {
        return size;
    }

    /** Returns the Pong at the given index, where 0 is the newest. */
    Pong at(int index) {
        return ring[Math.floorMod(next - 1 - index, ring.length)];
    }
}

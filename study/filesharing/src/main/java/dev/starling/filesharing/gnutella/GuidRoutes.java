package dev.starling.filesharing.gnutella;

import java.util.Arrays;

/**
 * A routing table that maps each GUID to the neighbour that sent it. It serves both to detect duplicates and to route
 * responses along the reverse path. Entries expire with age, and the oldest is evicted when the table is full. The
 * table uses parallel arrays instead of entry objects, because a simulation holds many tables.
 */
final class GuidRoutes {
    /** The result of a lookup that finds no route. */
    static final int NONE = Integer.MIN_VALUE;

    private static final int CAPACITY_MIN = 4;
    private static final long[] NO_LONGS = {};
    private static final int[] NO_INTS = {};

    private final int max;
    private final long ageMaxNs;
    /** A ring buffer in arrival order. Its capacity is a power of two, or 0 initially. */
    private long[] high = NO_LONGS;

    private long[] low = NO_LONGS;
    private long[] sinceNs = NO_LONGS;
    private int[] peer = NO_INTS;
    private int oldest;
    private int size;
    /** An open-addressing hash table whose entries are ring positions plus one; 0 marks an empty slot. */
    private int[] index = NO_INTS;
    /** The secret hash salt. Untrusted peers choose GUIDs and could otherwise force collisions. */
    private long salt;

    /**
     * Creates an empty table.
     *
     * @param max the capacity, at least 1
     */
    GuidRoutes(int max, long ageMaxNs) {
        this.max = max;
        this.ageMaxNs = ageMaxNs;
    }

    int size() {
        return size;
    }

    /** Sets the hash salt. The table must still be empty. */
    void salt(long secret) {
        if (size > 0) {
            throw new IllegalStateException("the salt must be set before any GUID is added");
        }
        salt = secret;
    }

    /** Returns the neighbour that sent the GUID, or {@link #NONE} if the GUID is unknown or expired. */
    int find(Guid guid, long nowNs) {
        if (size == 0) {
            return NONE;
        }
        int position = index[slot(guid.high(), guid.low())] - 1;
        return position < 0 || nowNs - sinceNs[position] > ageMaxNs ? NONE : peer[position];
    }

    /**
     * Adds a route unless the GUID is already known.
     *
     * @return whether the GUID was new
     */
    boolean add(Guid guid, int from, long nowNs) {
        while (size > 0 && nowNs - sinceNs[oldest] > ageMaxNs) {
            evictOldest();
        }
        if (size > 0 && index[slot(guid.high(), guid.low())] != 0) {
            return false;
        }
        if (size == max) {
            evictOldest();
        }
        if (size == peer.length) {
            grow();
        }
        int position = (oldest + size++) & (peer.length - 1);
        high[position] = guid.high();
        low[position] = guid.low();
        sinceNs[position] = nowNs;
        peer[position] = from;
        index[slot(guid.high(), guid.low())] = position + 1;
        return true;
    }

    /** Adds a route, or renews an existing one. A renewed route keeps its place in the order in which a full table evicts. */
    void put(Guid guid, int from, long nowNs) {
        if (!add(guid, from, nowNs)) {
            int position = index[slot(guid.high(), guid.low())] - 1;
            peer[position] = from;
            sinceNs[position] = nowNs;
        }
    }

    private void grow() {
        int capacity = Math.max(CAPACITY_MIN, 2 * peer.length);
        high = unrolled(high, capacity);
        low = unrolled(low, capacity);
        sinceNs = unrolled(sinceNs, capacity);
        int[] peers = Arrays.copyOf(peer, capacity);
        for (int i = 0; i < size; i++) {
            peers[i] = peer[(oldest + i) & (peer.length - 1)];
        }
        peer = peers;
        oldest = 0;
        index = new int[2 * capacity];
        for (int i = 0; i < size; i++) {
            index[slot(high[i], low[i])] = i + 1;
        }
    }

    private long[] unrolled(long[] ring, int capacity) {
        long[] wider = new long[capacity];
        for (int i = 0; i < size; i++) {
            wider[i] = ring[(oldest + i) & (ring.length - 1)];
        }
        return wider;
    }

    private void evictOldest() {
        remove(slot(high[oldest], low[oldest]));
        oldest = (oldest + 1) & (peer.length - 1);
        size--;
    }

    /** Returns the index slot that holds the GUID, or the empty slot in which it would be inserted. */
    private int slot(long guidHigh, long guidLow) {
        int slot = hashSlot(guidHigh, guidLow);
        while (index[slot] != 0 && (high[index[slot] - 1] != guidHigh || low[index[slot] - 1] != guidLow)) {
            slot = (slot + 1) & (index.length - 1);
        }
        return slot;
    }

    /** Clears an index slot and shifts back the entries that had collided with it. */
    private void remove(int slot) {
        int mask = index.length - 1;
        int hole = slot;
        for (int next = (hole + 1) & mask; index[next] != 0; next = (next + 1) & mask) {
            int position = index[next] - 1;
            int wanted = hashSlot(high[position], low[position]);
            if (((next - wanted) & mask) >= ((next - hole) & mask)) {
                index[hole] = index[next];
                hole = next;
            }
        }
        index[hole] = 0;
    }

    private int hashSlot(long guidHigh, long guidLow) {
        return (int) (Guid.mixed(guidHigh ^ salt, guidLow) >>> 32) & (index.length - 1);
    }
}

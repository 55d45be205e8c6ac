package dev.starling.overlay.epidemic;

import java.util.Arrays;

/**
 * A bounded set of recently seen ids that evicts the oldest id when it is full. A small set is a plain array, because a
 * simulation of a million machines holds a million sets; a larger set adds a hash index.
 */
public final class SeenIds {
    /** The largest size at which a linear scan is faster than hashing (four cache lines). */
    private static final int PLAIN_MAX = 32;

    private static final long[] NONE = {};
    private static final int[] NO_INDEX = {};

    private final int max;
    /** A ring buffer of the ids in arrival order, starting at {@link #oldest}. It is not allocated for a single id. */
    private long[] ring = NONE;

    private int oldest;
    private int size;
    /** The id that was added last. Most lookups are for the item that is currently spreading. */
    private long newest;
    /** An open-addressing hash table whose entries are ring positions plus one; 0 marks an empty slot. */
    private int[] index = NO_INDEX;

    /**
     * Creates an empty set.
     *
     * @param max the capacity, at least 1
     */
    public SeenIds(int max) {
        if (max < 1) {
            throw new IllegalArgumentException("the capacity for seen ids must be at least 1, not " + max);
        }
        this.max = max;
    }

    /** Returns the number of ids in the set. */
    public int size() {
        return size;
    }

    /** Returns whether the set contains the id. */
    public boolean contains(long id) {
        return (size > 0 && id == newest) || (size > 1 && holds(id));
    }

    private boolean holds(long id) {
        if (index.length > 0) {
            return index[find(id)] != 0;
        }
        for (int i = size - 1; i >= 0; i--) {
            if (ring[i] == id) {
                return true;
            }
        }
        return false;
    }

    /**
     * Adds an id, evicting the oldest one if the set is full.
     *
     * @return whether the id was new
     */
    public boolean add(long id) {
        if (contains(id)) {
            return false;
        }
        long before = newest;
        newest = id;
        if (size == 0 || max == 1) {
            size = 1;
            return true;
        }
        if (size == 1) {
            ring = new long[] {before, 0};
        }
        if (size == max) {
            replaceOldest(id);
            return true;
        }
        if (size == ring.length) {
            ring = Arrays.copyOf(ring, Math.min(max, 2 * size));
        }
        ring[size++] = id;
        if (index.length > 0 || size > PLAIN_MAX) {
            addToIndex(size - 1);
        }
        return true;
    }

    private void replaceOldest(long id) {
        if (index.length > 0) {
            remove(ring[oldest]);
        }
        ring[oldest] = id;
        if (index.length > 0) {
            index[find(id)] = oldest + 1;
        }
        oldest = (oldest + 1) % max;
    }

    private void addToIndex(int position) {
        if (2 * size <= index.length) {
            index[find(ring[position])] = position + 1;
            return;
        }
        index = new int[Integer.highestOneBit(size) * 4];
        for (int i = 0; i < size; i++) {
            index[find(ring[i])] = i + 1;
        }
    }

    /** Returns the index slot that holds the id, or the empty slot in which it would be inserted. */
    private int find(long id) {
        int slot = hashSlot(id);
        while (index[slot] != 0 && ring[index[slot] - 1] != id) {
            slot = (slot + 1) & (index.length - 1);
        }
        return slot;
    }

    /** Removes an id from the index and shifts back the entries that had collided with it. */
    private void remove(long id) {
        int mask = index.length - 1;
        int hole = find(id);
        for (int next = (hole + 1) & mask; index[next] != 0; next = (next + 1) & mask) {
            int wanted = hashSlot(ring[index[next] - 1]);
            if (((next - wanted) & mask) >= ((next - hole) & mask)) {
                index[hole] = index[next];
                hole = next;
            }
        }
        index[hole] = 0;
    }

    private int hashSlot(long id) {
        return (int) ((id * 0x9e3779b97f4a7c15L) >>> 32) & (index.length - 1);
    }
}

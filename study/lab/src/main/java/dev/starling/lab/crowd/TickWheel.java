package dev.starling.lab.crowd;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A timing wheel of pending inputs, ordered by tick and, for each peer, by insertion. It has a ring of slots for near
 * ticks and a tree for far ones. It allocates no object per entry and reuses its slots.
 */
final class TickWheel {
    /** A list of entries in insertion order. */
    static final class Entries {
        /** Each entry's destination peer in the upper 32 bits, and its source peer in the lower 32 bits. */
        private long[] peers = new long[16];

        private @Nullable Object[] messages = new Object[16];
        private int count;

        /** Returns the number of entries. The last list of a slot can grow while it is drained. */
        int count() {
            return count;
        }

        int to(int entry) {
            return (int) (peers[entry] >>> Integer.SIZE);
        }

        int from(int entry) {
            return (int) peers[entry];
        }

        /** Returns an entry's message, or null for a timer. */
        @Nullable
        Object message(int entry) {
            return messages[entry];
        }

        private void add(int to, int from, @Nullable Object message) {
            if (count == peers.length) {
                peers = Arrays.copyOf(peers, 2 * count);
                messages = Arrays.copyOf(messages, 2 * count);
            }
            peers[count] = (long) to << Integer.SIZE | Integer.toUnsignedLong(from);
            messages[count++] = message;
        }

        private void clear() {
            Arrays.fill(messages, 0, count, null);
            count = 0;
        }
    }

    /**
     * The entries of one tick. A large slot groups its entries by destination peer, preserving each peer's order,
     * because visiting a million machines in random order causes a cache miss for every field.
     */
    static final class Slot {
        private final int groupShift;
        private final int groupCount;
        private final Entries plain = new Entries();
        private Entries[] groups = NO_GROUPS;
        private boolean grouped;
        private boolean drained;

        private Slot(int groupShift, int groupCount) {
            this.groupShift = groupShift;
            this.groupCount = groupCount;
        }

        /** Returns the number of lists to drain in sequence. */
        int parts() {
            return grouped ? groups.length + 1 : 1;
        }

        /** Returns one list. The last one receives the entries that are added while the slot is drained. */
        Entries part(int number) {
            return grouped && number < groups.length ? groups[number] : plain;
        }

        private void add(int to, int from, @Nullable Object message) {
            if (drained || !grouped) {
                plain.add(to, from, message);
                if (!drained && plain.count == GROUPED_MIN && groupShift > 0) {
                    group();
                }
            } else {
                groups[to >>> groupShift].add(to, from, message);
            }
        }

        private void group() {
            grouped = true;
            if (groups.length == 0) {
                groups = new Entries[groupCount];
                Arrays.setAll(groups, none -> new Entries());
            }
            for (int i = 0; i < plain.count; i++) {
                groups[plain.to(i) >>> groupShift].add(plain.to(i), plain.from(i), plain.message(i));
            }
            plain.clear();
        }

        private void clear() {
            for (int i = 0; i < parts(); i++) {
                part(i).clear();
            }
            grouped = false;
            drained = false;
        }
    }

    /** The slot size from which entries are grouped. Smaller slots fit into the caches anyway. */
    private static final int GROUPED_MIN = 1 << 14;
    /** Limits the number of groups to the write streams that a processor can track. */
    private static final int GROUP_BITS = 9;
    /**
     * The machines of this many peers stay in the caches while their group is drained, so smaller groups gain nothing.
     */
    private static final int PEERS_BITS = 11;

    private static final Entries[] NO_GROUPS = {};

    private static final int RING = 1 << 12;
    private static final int MASK = RING - 1;

    private final @Nullable Slot[] ring = new Slot[RING];
    private final TreeMap<Integer, Slot> far = new TreeMap<>();
    private final ArrayDeque<Slot> free = new ArrayDeque<>();
    private final int groupShift;
    private final int groupCount;
    private int now;
    private int inRing;

    /** @param peers the number of peers */
    TickWheel(int peers) {
        int bits = Integer.SIZE - Integer.numberOfLeadingZeros(peers);
        groupShift = bits <= PEERS_BITS ? 0 : Math.max(PEERS_BITS, bits - GROUP_BITS);
        groupCount = (peers >>> groupShift) + 1;
    }

    /** Returns the tick that is being drained or was drained last. */
    int now() {
        return now;
    }

    /**
     * Adds an entry.
     *
     * @param tick not before {@link #now()}; an entry for the current tick is still drained with it
     * @param message the message, or null for a timer
     */
    void add(int tick, int to, int from, @Nullable Object message) {
        if (tick < now) {
            throw new IllegalArgumentException("tick " + tick + " has passed; the current tick is " + now);
        }
        if (tick - now >= RING) {
            far.computeIfAbsent(tick, none -> fresh()).add(to, from, message);
            return;
        }
        Slot slot = ring[tick & MASK];
        if (slot == null) {
            slot = fresh();
            ring[tick & MASK] = slot;
            inRing++;
        }
        slot.add(to, from, message);
    }

    /**
     * Advances to the next tick with entries, which is the current one if it has any left.
     *
     * @param until the last tick to consider
     * @return its entries, which may grow while they are drained, or null if there are no entries up to {@code until}
     */
    @Nullable
    Slot next(int until) {
        Slot present = ring[now & MASK];
        if (present != null && now <= until) {
            present.drained = true;
            return present;
        }
        while (now < until) {
            if (inRing == 0) {
                Map.Entry<Integer, Slot> first = far.firstEntry();
                if (first == null || first.getKey() > until) {
                    return null;
                }
                // The ring is empty, so skip ahead.
                now = Math.max(now, first.getKey() - RING);
            }
            now++;
            promoteFarSlot();
            Slot slot = ring[now & MASK];
            if (slot != null) {
                slot.drained = true;
                return slot;
            }
        }
        return null;
    }

    /** Advances to a tick. No entries may be left up to it. */
    void skip(int tick) {
        if (inRing == 0) {
            Map.Entry<Integer, Slot> first = far.firstEntry();
            now = Math.max(now, first == null ? tick : Math.min(tick, first.getKey() - RING));
        }
        while (now < tick) {
            now++;
            promoteFarSlot();
            if (ring[now & MASK] != null) {
                throw new IllegalStateException("something is left in tick " + now);
            }
        }
    }

    /**
     * Moves the far slot that has just come within range into the ring. Its entries predate any direct insertion for
     * that tick.
     */
    private void promoteFarSlot() {
        Integer edge = now + MASK;
        Slot slot = far.isEmpty() ? null : far.remove(edge);
        if (slot != null) {
            ring[edge & MASK] = slot;
            inRing++;
        }
    }

    /** Recycles the current slot after it has been drained. */
    void drained(Slot slot) {
        slot.clear();
        ring[now & MASK] = null;
        inRing--;
        free.push(slot);
    }

    private Slot fresh() {
        Slot used = free.poll();
        return used == null ? new Slot(groupShift, groupCount) : used;
    }
}

package dev.starling.internal.srp.cache;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** An intrusive doubly linked list of cache entries from oldest to youngest, which tracks their total charge. */
final class CacheList<P> {
    /** The pair of an entry's links that a list uses. An entry is in at most one list per slot. */
    enum Slot {
        /** All own or all foreign packets. */
        AGE,
        /** The foreign packets of one cluster. */
        CLUSTER,
        /** The foreign packets from one address. */
        SENDER;

        static final int COUNT = values().length;
    }

    private final int older;
    private final int younger;
    private @Nullable CacheEntry<P> first;
    private @Nullable CacheEntry<P> last;
    private long charged;

    /** The last entry that {@link #firstNotSpared} has skipped. The next field is the total charge of the skipped entries. */
    private @Nullable CacheEntry<P> lastSpared;

    private long spared;

    CacheList(Slot slot) {
        older = 2 * slot.ordinal();
        younger = older + 1;
    }

    /** Returns the oldest entry, or null. */
    @Nullable
    CacheEntry<P> first() {
        return first;
    }

    /**
     * Returns the oldest entry that need not be spared. If there is no such entry, or the spared entries before it
     * exceed {@code sparedMax} bytes, it returns the oldest of all. A skipped entry is not examined again until it is
     * the oldest, so a call takes amortized constant time.
     */
    @Nullable
    CacheEntry<P> firstNotSpared(Predicate<CacheEntry<P>> toSpare, long sparedMax) {
        if (first == null || spared > sparedMax || !toSpare.test(first)) {
            return first;
        }
        CacheEntry<P> next = lastSpared == null ? first : lastSpared.links[younger];
        while (next != null && toSpare.test(next)) {
            if (spared + next.charge > sparedMax) {
                return first;
            }
            spared += next.charge;
            lastSpared = next;
            next = next.links[younger];
        }
        return next == null ? first : next;
    }

    boolean isEmpty() {
        return first == null;
    }

    /** Returns the total charge of all entries in bytes. */
    long charged() {
        return charged;
    }

    /** Appends an entry that is younger than all others. */
    void append(CacheEntry<P> entry) {
        entry.links[older] = last;
        entry.links[younger] = null;
        if (last == null) {
            first = entry;
        } else {
            last.links[younger] = entry;
        }
        last = entry;
        charged += entry.charge;
    }

    void remove(CacheEntry<P> entry) {
        CacheEntry<P> before = entry.links[older];
        CacheEntry<P> after = entry.links[younger];
        if (lastSpared != null && entry.order() <= lastSpared.order()) {
            spared -= entry.charge;
            lastSpared = lastSpared == entry ? before : lastSpared;
        }
        if (before == null) {
            first = after;
        } else {
            before.links[younger] = after;
        }
        if (after == null) {
            last = before;
        } else {
            after.links[older] = before;
        }
        entry.links[older] = null;
        entry.links[younger] = null;
        charged -= entry.charge;
    }

    /** Empties the list without resetting the entries' links, which are overwritten when they are appended again. */
    void clear() {
        first = null;
        last = null;
        charged = 0;
        lastSpared = null;
        spared = 0;
    }
}

package dev.starling.srp.cache;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Entries of the cache from the oldest to the youngest, linked through themselves, with the room that they take. */
final class CacheList<P> {
    /** Which pair of an entry's links a list uses; an entry is in at most one list of each. */
    enum Slot {
        /** All own or all foreign packets. */
        AGE,
        /** The foreign packets of one cluster. */
        CLUSTER,
        /** The foreign packets that one address has handed over. */
        SENDER;

        static final int COUNT = values().length;
    }

    private final int older;
    private final int younger;
    private @Nullable CacheEntry<P> first;
    private @Nullable CacheEntry<P> last;
    private long charged;

    /** All up to this one have been passed over by {@link #firstBut}; and the room that they take. */
    private @Nullable CacheEntry<P> lastSpared;

    private long spared;

    CacheList(Slot slot) {
        older = 2 * slot.ordinal();
        younger = older + 1;
    }

    /** The oldest, or null. */
    @Nullable
    CacheEntry<P> first() {
        return first;
    }

    /**
     * The oldest that is not to be spared, unless those before it take more than so many bytes or there is none: then the oldest of all. One that has been
     * passed over is not looked at again until it is the oldest, so that a call costs a few steps in the mean.
     */
    @Nullable
    CacheEntry<P> firstBut(Predicate<CacheEntry<P>> toSpare, long sparedMax) {
        if (first == null || spared > sparedMax || !toSpare.test(first)) {
            return first;
        }
        CacheEntry<P> next = lastSpared == null ? first : lastSpared.around[younger];
        while (next != null && toSpare.test(next)) {
            if (spared + next.charge > sparedMax) {
                return first;
            }
            spared += next.charge;
            lastSpared = next;
            next = next.around[younger];
        }
        return next == null ? first : next;
    }

    boolean isEmpty() {
        return first == null;
    }

    /** The room that all entries take, bytes. */
    long charged() {
        return charged;
    }

    /** Adds an entry that is younger than all others. */
    void append(CacheEntry<P> entry) {
        entry.around[older] = last;
        entry.around[younger] = null;
        if (last == null) {
            first = entry;
        } else {
            last.around[younger] = entry;
        }
        last = entry;
        charged += entry.charge;
    }

    void remove(CacheEntry<P> entry) {
        CacheEntry<P> before = entry.around[older];
        CacheEntry<P> after = entry.around[younger];
        if (lastSpared != null && entry.order() <= lastSpared.order()) {
            spared -= entry.charge;
            lastSpared = lastSpared == entry ? before : lastSpared;
        }
        if (before == null) {
            first = after;
        } else {
            before.around[younger] = after;
        }
        if (after == null) {
            last = before;
        } else {
            after.around[older] = before;
        }
        entry.around[older] = null;
        entry.around[younger] = null;
        charged -= entry.charge;
    }

    /** Forgets all entries without touching them; they are appended to lists again. */
    void clear() {
        first = null;
        last = null;
        charged = 0;
        lastSpared = null;
        spared = 0;
    }
}

package dev.starling.internal.srp.sending;

import dev.starling.core.Bytes;
import dev.starling.internal.core.collections.ExpiringMap;
import dev.starling.internal.srp.timing.SrpTiming;
import java.util.List;

/**
 * Remembers packet ids for a limited time, so that duplicates are dropped (docs/protocol/srp.md §9). The reference
 * implementation counts ticks, whereas here each id has an expiry time.
 *
 * <p>The set is bounded, and evicts the id that would expire first. Ids that are remembered for a tick or two, for
 * minutes and for hours are in separate partitions. In a single partition, a flood of long-lived ids would leave only
 * one slot for all short-lived ones.
 */
public final class SeenPackets {
    private final ExpiringMap<Bytes, Boolean> shortLived;
    private final ExpiringMap<Bytes, Boolean> mediumLived;
    private final ExpiringMap<Bytes, Boolean> longLived;
    private final List<ExpiringMap<Bytes, Boolean>> parts;
    private long latestNs;

    /**
     * Creates an empty set.
     *
     * @param capacity the maximum number of ids, at least 8; the short, middle and long partitions get one, three and
     *     four eighths
     */
    public SeenPackets(int capacity) {
        shortLived = new ExpiringMap<>(capacity / 8);
        mediumLived = new ExpiringMap<>(capacity * 3 / 8);
        longLived = new ExpiringMap<>(capacity / 2);
        parts = List.of(mediumLived, shortLived, longLived);
    }

    /** Returns whether the id has been seen, so that its packet should be dropped. */
    public boolean contains(Bytes id, long nowNs) {
        latestNs = Math.max(latestNs, nowNs);
        for (ExpiringMap<Bytes, Boolean> part : parts) {
            if (part.contains(id, nowNs)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Remembers the id until {@code untilNs}, unless it already has a later expiry. The partition is chosen relative to
     * the latest time that this set has seen.
     */
    public void remember(Bytes id, long untilNs) {
        long remainingNs = untilNs - latestNs;
        ExpiringMap<Bytes, Boolean> part = remainingNs <= SrpTiming.SEEN_SHORT_NS
                ? shortLived
                : remainingNs <= SrpTiming.SEEN_MIDDLE_NS ? mediumLived : longLived;
        // Any time works as "now", because an expired entry ends earlier than the requested time.
        if (!part.extend(id, untilNs, Long.MIN_VALUE)) {
            part.put(id, Boolean.TRUE, untilNs);
        }
    }

    /** Removes the expired ids. */
    public void expire(long nowNs) {
        latestNs = Math.max(latestNs, nowNs);
        for (ExpiringMap<Bytes, Boolean> part : parts) {
            part.expire(nowNs);
        }
    }

    /** Returns the time at which the next id expires, or {@link dev.starling.core.Env#NEVER}. */
    long nextExpiryNs() {
        return Math.min(shortLived.nextExpiryNs(), Math.min(mediumLived.nextExpiryNs(), longLived.nextExpiryNs()));
    }

    /**
     * Returns the number of entries, including expired ones that have not been removed. An id may have an entry in each
     * partition.
     */
    int size() {
        return shortLived.size() + mediumLived.size() + longLived.size();
    }
}

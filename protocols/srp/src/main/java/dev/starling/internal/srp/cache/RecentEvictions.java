package dev.starling.internal.srp.cache;

import dev.starling.core.Bytes;
import dev.starling.internal.srp.sketch.IbltSketch;
import dev.starling.internal.srp.sketch.PackedIdList;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * The ids of recently evicted packets. Other peers may hold them for hours, but requesting them again would be
 * pointless, because they would be dropped.
 */
public final class RecentEvictions {
    /** The capacity, which is about the number of full-size packets in a typical cache. */
    private static final int MAX = 16_384;

    private final PackedIdList ids = new PackedIdList();

    /** The expiry time of each id, oldest first. */
    private final Deque<Long> endsNs = new ArrayDeque<>(0);

    private long added;

    /**
     * Adds an evicted id.
     *
     * @param untilNs its expiry time, which must not be earlier than those of previous ids
     */
    public void add(Bytes packetId, long untilNs) {
        if (endsNs.size() == MAX) {
            removeOldest();
        }
        ids.add(packetId, added++);
        endsNs.add(untilNs);
    }

    private void removeOldest() {
        ids.remove(added - endsNs.size());
        endsNs.remove();
    }

    public boolean any(long nowNs) {
        while (!endsNs.isEmpty() && endsNs.element() <= nowNs) {
            removeOldest();
        }
        return !endsNs.isEmpty();
    }

    /** Returns the short ids from a sketch that do not belong to an evicted packet. */
    public List<Long> withoutEvicted(List<Long> shortIds, long salt, long nowNs) {
        return shortIds.isEmpty() || !any(nowNs) ? shortIds : new IbltSketch(ids, salt).lacking(shortIds);
    }
}

package dev.starling.srp.cache;

import dev.starling.core.Bytes;
import dev.starling.srp.sketch.IdRow;
import dev.starling.srp.sketch.Sketch;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * The ids of recently evicted packets. Other peers may hold them for hours, but requesting them again would be
 * pointless, because they would be dropped.
 */
public final class Evictions {
    /** The capacity, which is about the number of full-size packets in a typical cache. */
    private static final int MAX = 16_384;

    private final IdRow row = new IdRow();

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
            forgetOldest();
        }
        row.add(packetId, added++);
        endsNs.add(untilNs);
    }

    private void forgetOldest() {
        row.remove(added - endsNs.size());
        endsNs.remove();
    }

    public boolean any(long nowNs) {
        while (!endsNs.isEmpty() && endsNs.element() <= nowNs) {
            forgetOldest();
        }
        return !endsNs.isEmpty();
    }

    /** Returns the short ids from a sketch that do not belong to an evicted packet. */
    public List<Long> others(List<Long> names, long salt, long nowNs) {
        return names.isEmpty() || !any(nowNs) ? names : new Sketch(row, salt).lacking(names);
    }
}

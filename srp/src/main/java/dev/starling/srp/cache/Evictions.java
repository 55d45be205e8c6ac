package dev.starling.srp.cache;

import dev.starling.core.Bytes;
import dev.starling.srp.sketch.IdRow;
import dev.starling.srp.sketch.Sketch;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** The packets that have lately found no room in the cache. Others may hold them for hours; asked for again, they would only be dropped. */
public final class Evictions {
    /** As many as a usual cache holds of full packets. */
    private static final int MAX = 16_384;

    private final IdRow row = new IdRow();

    /** When each is forgotten, the oldest first. */
    private final Deque<Long> endsNs = new ArrayDeque<>(0);

    private long added;

    /** @param untilNs no earlier than for those before */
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

    /** Of the names in a sketch, those of other packets than these. */
    public List<Long> others(List<Long> names, long salt, long nowNs) {
        return names.isEmpty() || !any(nowNs) ? names : new Sketch(row, salt).lacking(names);
    }
}

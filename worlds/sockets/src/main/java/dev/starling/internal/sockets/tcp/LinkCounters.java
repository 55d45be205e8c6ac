package dev.starling.internal.sockets.tcp;

import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;

/** The counters of one link driver. They are updated on its loops and may be read on any thread. */
public final class LinkCounters {
    private static final LinkFault[] FAULTS = LinkFault.values();

    public final LongAdder open = new LongAdder();
    public final LongAdder dialed = new LongAdder();
    public final LongAdder accepted = new LongAdder();
    /** The bytes on the sockets, including WebSocket framing. */
    public final LongAdder bytesIn = new LongAdder();

    public final LongAdder bytesOut = new LongAdder();
    /** Failed accepts, usually for lack of file descriptors. */
    final LongAdder acceptsFailed = new LongAdder();
    /** WebSocket upgrade requests that were invalid or too slow. */
    final LongAdder upgradesRefused = new LongAdder();
    /** Pending upgrades that were evicted by newer ones. */
    final LongAdder upgradesDropped = new LongAdder();
    /** WebSocket pings that exceeded the rate limit. */
    final LongAdder pingsIgnored = new LongAdder();

    private final AtomicLongArray dialsFailed = new AtomicLongArray(FAULTS.length);
    private final AtomicLongArray closed = new AtomicLongArray(FAULTS.length);

    public void dialFailed(LinkFault fault) {
        dialsFailed.incrementAndGet(fault.ordinal());
    }

    public void closed(LinkFault fault) {
        closed.incrementAndGet(fault.ordinal());
    }

    /** Returns the counters by name. Counters of failures and close reasons are omitted while they are zero. */
    SortedMap<String, Long> byName() {
        SortedMap<String, Long> all = new TreeMap<>();
        all.put("links-open", open.sum());
        all.put("links-dialed", dialed.sum());
        all.put("links-accepted", accepted.sum());
        all.put("link-bytes-in", bytesIn.sum());
        all.put("link-bytes-out", bytesOut.sum());
        all.put("link-accepts-failed", acceptsFailed.sum());
        all.put("ws-upgrades-refused", upgradesRefused.sum());
        all.put("ws-upgrades-dropped", upgradesDropped.sum());
        all.put("ws-pings-ignored", pingsIgnored.sum());
        for (LinkFault fault : FAULTS) {
            put(all, "dials-failed-" + fault.code, dialsFailed.get(fault.ordinal()));
            put(all, "links-closed-" + fault.code, closed.get(fault.ordinal()));
        }
        return all;
    }

    private static void put(SortedMap<String, Long> all, String name, long value) {
        if (value != 0) {
            all.put(name, value);
        }
    }
}

package dev.starling.internal.sockets.udp;

import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLongArray;

/** The counter values of one loop. The loop updates them, and any thread may read them. */
final class UdpCounters {
    private static final UdpCounter[] ALL = UdpCounter.values();

    private final AtomicLongArray values = new AtomicLongArray(ALL.length);

    void add(UdpCounter what) {
        values.getAndIncrement(what.ordinal());
    }

    void add(UdpCounter what, long amount) {
        values.getAndAdd(what.ordinal(), amount);
    }

    long get(UdpCounter what) {
        return values.get(what.ordinal());
    }

    /** Returns all counters by name, including those that are zero. */
    SortedMap<String, Long> byName() {
        SortedMap<String, Long> all = new TreeMap<>();
        for (UdpCounter what : ALL) {
            all.put(what.text, get(what));
        }
        return all;
    }
}

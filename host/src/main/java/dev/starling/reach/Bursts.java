package dev.starling.reach;

import dev.starling.core.IpAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/**
 * The searches of many datagrams that have come to nothing, by address, whoever they were for: where nobody answers there may be nobody.
 * On the home loop.
 */
final class Bursts {
    /** One peer's are a second, 10 s, 1 and 5 minutes apart: see {@link PunchFailures}. */
    private static final int AT_ONE_ADDRESS_MAX = 5;

    private static final long REMEMBERED_NS = 600_000_000_000L;
    private static final int ADDRESSES_MAX = 256;

    private final Map<IpAddress, Deque<Long>> begun = new HashMap<>();

    /** Whether another may go there. */
    boolean permits(IpAddress to, long nowNs) {
        begun.values().removeIf(times -> {
            times.removeIf(time -> nowNs - time >= REMEMBERED_NS);
            return times.isEmpty();
        });
        Deque<Long> there = begun.get(to);
        return there == null ? begun.size() < ADDRESSES_MAX : there.size() < AT_ONE_ADDRESS_MAX;
    }

    /** One begins. */
    void begins(IpAddress to, long nowNs) {
        begun.computeIfAbsent(to, ip -> new ArrayDeque<>()).add(nowNs);
    }

    /** Somebody was there. */
    void answered(IpAddress from) {
        begun.remove(from);
    }
}

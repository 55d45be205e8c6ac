package dev.starling.reach;

import dev.starling.core.IpAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits unanswered port sprays for each target IP address, regardless of the peer id. An address that never responds
 * may belong to an uninvolved host. Runs on the host's event loop.
 */
final class SprayRateLimit {
    /** This allows one peer's retries after 1 s, 10 s, 1 min and 5 min. See {@link PunchBackoff}. */
    private static final int AT_ONE_ADDRESS_MAX = 5;

    private static final long WINDOW_NS = 600_000_000_000L;
    private static final int ADDRESSES_MAX = 256;

    private final Map<IpAddress, Deque<Long>> sprayTimes = new HashMap<>();

    /** Returns whether another spray may be sent to this address. */
    boolean permits(IpAddress to, long nowNs) {
        sprayTimes.values().removeIf(times -> {
            times.removeIf(time -> nowNs - time >= WINDOW_NS);
            return times.isEmpty();
        });
        Deque<Long> there = sprayTimes.get(to);
        return there == null ? sprayTimes.size() < ADDRESSES_MAX : there.size() < AT_ONE_ADDRESS_MAX;
    }

    /** Records the start of a spray. */
    void recordSpray(IpAddress to, long nowNs) {
        sprayTimes.computeIfAbsent(to, ip -> new ArrayDeque<>()).add(nowNs);
    }

    /** Clears the history of an address that has responded. */
    void answered(IpAddress from) {
        sprayTimes.remove(from);
    }
}

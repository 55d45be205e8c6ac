package dev.starling.reach;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The bandwidth limit of one relay client, shared by all its connections. It never drops data, but delays the next read
 * until the rate permits it. This class is thread-safe.
 */
final class BandwidthLimiter {
    private static final long SECOND = 1_000_000_000L;

    private final long bytesPerSecond;
    private final AtomicLong paidNs;

    /** @param bytesPerSecond the rate, at least 1; the burst allowance is one second's worth */
    BandwidthLimiter(long bytesPerSecond, long nowNs) {
        this.bytesPerSecond = bytesPerSecond;
        paidNs = new AtomicLong(nowNs - SECOND);
    }

    /** Accounts for received bytes and returns the time at which reading may continue. */
    long charge(int bytes, long nowNs) {
        long costsNs = Math.ceilDiv(bytes * SECOND, bytesPerSecond);
        return paidNs.updateAndGet(before -> Math.max(before, nowNs - SECOND) + costsNs);
    }
}

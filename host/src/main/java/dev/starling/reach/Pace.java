package dev.starling.reach;

import java.util.concurrent.atomic.AtomicLong;

/**
 * A rate of bytes for one user of a relay, over all its connections. What has come is never thrown away: the next is only read when
 * this is paid for. From any thread.
 */
final class Pace {
    private static final long SECOND = 1_000_000_000L;

    private final long bytesPerSecond;
    private final AtomicLong paidNs;

    /** @param bytesPerSecond 1 or more; as much as flows in a second is free at first, and again after a pause */
    Pace(long bytesPerSecond, long nowNs) {
        this.bytesPerSecond = bytesPerSecond;
        paidNs = new AtomicLong(nowNs - SECOND);
    }

    /** So many bytes have come; returns from when on further ones may. */
    long took(int bytes, long nowNs) {
        long costsNs = Math.ceilDiv(bytes * SECOND, bytesPerSecond);
        return paidNs.updateAndGet(before -> Math.max(before, nowNs - SECOND) + costsNs);
    }
}

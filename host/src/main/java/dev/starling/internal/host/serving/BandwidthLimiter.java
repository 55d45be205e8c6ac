package dev.starling.internal.host.serving;

import static dev.starling.internal.core.util.Nanos.SECOND;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * A bandwidth limit that several connections share. It never drops data, but delays the next read until the rate
 * permits it. This class is thread-safe.
 */
public final class BandwidthLimiter {
    private static final int QUANTA_PER_SECOND = 16;
    private static final int QUANTUM_BYTES_MIN = 64;

    private final LongSupplier bytesPerSecond;
    private final AtomicLong paidNs = new AtomicLong(Long.MIN_VALUE);
    private volatile long lastRate;

    /** @param bytesPerSecond returns the current rate, or 0 for no limit; the burst allowance is one second's worth */
    public BandwidthLimiter(LongSupplier bytesPerSecond) {
        this.bytesPerSecond = bytesPerSecond;
    }

    /**
     * Returns how many bytes a connection should forward before it is charged. With larger amounts, the pause that follows
     * could be long enough for the receiver to give up.
     */
    public int quantumBytes() {
        long rate = bytesPerSecond.getAsLong();
        return rate == 0
                ? Integer.MAX_VALUE
                : Math.clamp(rate / QUANTA_PER_SECOND, QUANTUM_BYTES_MIN, Integer.MAX_VALUE);
    }

    /** Accounts for received bytes and returns the time at which reading may continue, which may be in the past. */
    public long charge(int bytes, long nowNs) {
        long rate = bytesPerSecond.getAsLong();
        if (rate == 0) {
            return nowNs;
        }
        if (rate != lastRate) {
            // A debt that was incurred at a lower rate must not outlast that rate.
            lastRate = rate;
            paidNs.accumulateAndGet(nowNs, Math::min);
        }
        long costsNs = Math.ceilDiv(bytes * SECOND, rate);
        return paidNs.updateAndGet(before -> Math.max(before, nowNs - SECOND) + costsNs);
    }
}

package dev.starling.internal.quic.recovery;

import static dev.starling.internal.core.util.Nanos.MINUTE;
import static dev.starling.internal.core.util.Nanos.MS;

import dev.starling.core.Env;

/** Estimates the round-trip time of a path (RFC 9002 §5). */
final class RttEstimator {
    static final long GRANULARITY_NS = MS;

    private static final long INITIAL_NS = 333 * MS;

    /** A remote peer that withholds acknowledgments cannot stretch the timers that derive from the RTT beyond this sample. */
    private static final long SAMPLE_NS_MAX = MINUTE;

    /** Samples this many times as long as a later one have measured an outage instead of the path. */
    private static final int OUTAGE_FACTOR = 8;

    long latestNs;
    long smoothedNs = INITIAL_NS;
    long firstSampleNs = Env.NEVER;

    long minNs;
    private long variationNs = INITIAL_NS / 2;

    void add(long sampleNs, long ackDelayNs, long nowNs) {
        latestNs = Math.clamp(sampleNs, 1, SAMPLE_NS_MAX);
        if (firstSampleNs == Env.NEVER || hasMeasuredOnlyOutages()) {
            firstSampleNs = nowNs;
            minNs = latestNs;
            smoothedNs = latestNs;
            variationNs = latestNs / 2;
            return;
        }
        minNs = Math.min(minNs, latestNs);
        long adjustedNs = latestNs - ackDelayNs >= minNs ? latestNs - ackDelayNs : latestNs;
        variationNs = (3 * variationNs + Math.abs(smoothedNs - adjustedNs)) / 4;
        smoothedNs = (7 * smoothedNs + adjustedNs) / 8;
    }

    /**
     * If acknowledgments are lost during the handshake, the first samples include that time, because no ack delay is subtracted from them.
     * An idle connection would then keep a probe timeout of a minute, and an idle timeout of three.
     */
    private boolean hasMeasuredOnlyOutages() {
        return minNs > 3 * INITIAL_NS && minNs > OUTAGE_FACTOR * latestNs;
    }

    /** Returns the probe timeout without max_ack_delay and without backoff. */
    long probeTimeoutNs() {
        return smoothedNs + Math.max(4 * variationNs, GRANULARITY_NS);
    }
}

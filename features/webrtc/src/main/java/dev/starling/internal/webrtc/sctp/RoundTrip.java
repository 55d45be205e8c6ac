package dev.starling.internal.webrtc.sctp;

import dev.starling.core.Env;

/** Estimates the round-trip time and derives the timeouts from it (RFC 9260 §6.3.1). */
final class RoundTrip {
    /** The lower limit of Chromium's dcSCTP. The RFC's one second is too slow for interactive use. */
    private static final long RTO_MIN_NS = 400_000_000L;

    static final long RTO_MAX_NS = 5_000_000_000L;
    private static final long PROBE_MIN_NS = 20_000_000L;
    private static final long GRANULARITY_NS = 1_000_000L;

    private long smoothedNs = 200_000_000L;
    private long variationNs = smoothedNs / 2;
    private long latestNs;
    private long minimumNs = Env.NEVER;

    void sample(long rttNs) {
        if (minimumNs == Env.NEVER) {
            smoothedNs = rttNs;
            variationNs = rttNs / 2;
        } else {
            variationNs += (Math.abs(smoothedNs - rttNs) - variationNs) / 4;
            smoothedNs += (rttNs - smoothedNs) / 8;
        }
        latestNs = rttNs;
        minimumNs = Math.min(minimumNs, rttNs);
    }

    long smoothedNs() {
        return smoothedNs;
    }

    /** Returns the smallest sample, or 0 if there is none. */
    long minimumNs() {
        return minimumNs == Env.NEVER ? 0 : minimumNs;
    }

    /** Returns the age at which a chunk is lost if a later one has been acknowledged (RFC 9002 §6.1.2). */
    long lossDelayNs() {
        return Math.max(GRANULARITY_NS, Math.max(smoothedNs, latestNs) * 9 / 8);
    }

    /** Returns the timeout for a tail loss probe or a control chunk that has been repeated this often. */
    long probeNs(int repetitions) {
        return backOff(Math.max(PROBE_MIN_NS, Math.max(2 * smoothedNs, smoothedNs + 4 * variationNs)), repetitions);
    }

    /** Returns the retransmission timeout after this many consecutive timeouts. */
    long timeoutNs(int timeouts) {
        return backOff(Math.max(RTO_MIN_NS, 2 * probeNs(0)), timeouts);
    }

    private static long backOff(long ns, int times) {
        return Math.min(RTO_MAX_NS, ns << Math.min(times, 10));
    }
}

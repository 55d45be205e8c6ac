package dev.starling.internal.srp.sending;

/**
 * Estimates the random part of a path's round-trip time. A queue fills or drains over several samples, whereas jitter keeps changing
 * direction, so only a sample that lies above or below both of its neighbours counts.
 */
final class JitterEstimator {
    private static final int SMOOTHING = 8;

    private long lastNs;
    private long stepNs;
    private long jitterNs;

    void add(long sampleNs) {
        long nextStepNs = lastNs == 0 ? 0 : sampleNs - lastNs;
        long reversalNs = (stepNs < 0) == (nextStepNs < 0) ? 0 : Math.min(Math.abs(stepNs), Math.abs(nextStepNs));
        jitterNs += (reversalNs - jitterNs) / SMOOTHING;
        lastNs = sampleNs;
        stepNs = nextStepNs;
    }

    long jitterNs() {
        return jitterNs;
    }
}

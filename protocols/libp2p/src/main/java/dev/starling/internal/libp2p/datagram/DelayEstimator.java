package dev.starling.internal.libp2p.datagram;

import static dev.starling.internal.core.util.Nanos.MS;

/**
 * Estimates from a timestamp how long a record has waited in queues and for retransmissions. The two clocks have an unknown offset, so
 * the estimate is the one-way delay beyond the shortest one so far, which is the base delay of LEDBAT (RFC 6817 §2.4.2).
 */
final class DelayEstimator {
    /** The base rises by one part in this many, which covers two clocks that NTP slews in opposite directions. */
    private static final long DRIFT_DIVISOR = 1000;

    private boolean started;
    private long remoteMs;
    private long baseNs;
    private long updatedNs;
    /** The length of the suspensions that may have been only changes of the wall clock. */
    private long unconfirmedSleepNs;

    /** Adds a sample and returns its delay beyond the base. */
    long delayNs(int timestamp, long nowNs) {
        // The timestamps wrap, so each is taken relative to the one before.
        remoteMs += timestamp - (int) remoteMs;
        long sampleNs = nowNs - remoteMs * MS;
        baseNs = started ? Math.min(sampleNs, baseNs + (nowNs - updatedNs) / DRIFT_DIVISOR) : sampleNs;
        started = true;
        updatedNs = nowNs;
        return sampleNs - baseNs;
    }

    /** Accounts for time that has passed while the local clock stood still. */
    void onSuspension(long sleptNs) {
        baseNs -= sleptNs;
        unconfirmedSleepNs += sleptNs;
    }

    /**
     * Adds the sample of a response, which cannot have waited longer than its round trip. This corrects the base after the remote clock
     * has stood still, as it does while a machine sleeps, and after a suspension that was only a change of the wall clock.
     */
    void onResponse(int timestamp, long roundTripNs, long nowNs) {
        long delayNs = delayNs(timestamp, nowNs);
        if (delayNs > roundTripNs) {
            // The response itself may have waited, so the base from before a false suspension is the better estimate.
            baseNs += delayNs - unconfirmedSleepNs <= roundTripNs ? Math.min(delayNs, unconfirmedSleepNs) : delayNs;
            unconfirmedSleepNs = 0;
        } else if (roundTripNs < unconfirmedSleepNs) {
            unconfirmedSleepNs = 0;
        }
    }
}

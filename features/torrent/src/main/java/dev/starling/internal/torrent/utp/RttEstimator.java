package dev.starling.internal.torrent.utp;

import static dev.starling.internal.core.util.Nanos.MS;

/** The smoothed RTT and the retransmission timeout of BEP 29. */
final class RttEstimator {
    private static final long INITIAL_RTO_NS = 1_000 * MS;
    private static final long RTO_MIN_NS = 500 * MS;

    private double rttNs;
    private double varianceNs;

    double smoothedNs() {
        return rttNs;
    }

    long rtoNs() {
        return rttNs == 0 ? INITIAL_RTO_NS : Math.max(RTO_MIN_NS, (long) (rttNs + 4 * varianceNs));
    }

    void sample(double tookNs) {
        if (rttNs == 0) {
            rttNs = tookNs;
            varianceNs = tookNs / 2;
        } else {
            varianceNs += (Math.abs(rttNs - tookNs) - varianceNs) / 4;
            rttNs += (tookNs - rttNs) / 8;
        }
    }
}

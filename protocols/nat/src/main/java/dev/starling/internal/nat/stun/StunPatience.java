package dev.starling.internal.nat.stun;

import static dev.starling.internal.core.util.Nanos.MS;

/**
 * The retransmission schedule of a STUN request over UDP.
 *
 * @param firstNs the interval between the first two transmissions (RTO)
 * @param growth the factor by which each further interval grows
 * @param sends the total number of transmissions, at least 1
 * @param lastNs the time to wait after the last transmission
 */
public record StunPatience(long firstNs, int growth, int sends, long lastNs) {
    /** The schedule of RFC 8489 §6.2.1, which times out after 39.5 s. */
    public static final StunPatience STANDARD = new StunPatience(500 * MS, 2, 7, 8000 * MS);

    /** A schedule for tests in which a timeout is an expected result. It times out after 1.25 s. */
    public static final StunPatience SHORT = new StunPatience(250 * MS, 1, 4, 500 * MS);

    public StunPatience {
        if (firstNs < 1 || growth < 1 || sends < 1 || lastNs < 1) {
            throw new IllegalArgumentException("all values of a retransmission schedule must be positive: firstNs "
                    + firstNs + ", growth " + growth + ", sends " + sends + ", lastNs " + lastNs);
        }
    }

    /** Returns the time to wait after the given number of transmissions. */
    long afterNs(int sent) {
        if (sent >= sends) {
            return lastNs;
        }
        long intervalNs = firstNs;
        for (int i = 1; i < sent; i++) {
            intervalNs *= growth;
        }
        return intervalNs;
    }
}

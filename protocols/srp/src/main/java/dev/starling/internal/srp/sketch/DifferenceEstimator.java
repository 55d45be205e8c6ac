package dev.starling.internal.srp.sketch;

import dev.starling.core.Bytes;

/**
 * Estimates the size of a set difference from twenty counters (Alon, Matias, Szegedy 1996), which docs/protocol/srp.md
 * calls a tally. Each id adds 1 or −1 to one counter. Shared ids cancel out, and the sum of the squared remainders
 * estimates the number of differing ids to within about a third.
 */
public final class DifferenceEstimator {
    /** The number of one-byte counters. */
    public static final int BYTES = 20;

    private final byte[] counters = new byte[BYTES];

    public void add(Bytes id) {
        count(id, 1);
    }

    public void remove(Bytes id) {
        count(id, -1);
    }

    private void count(Bytes id, int times) {
        int counter = ((id.at(16) & 0xff) << 8 | (id.at(17) & 0xff)) % BYTES;
        counters[counter] = (byte) (counters[counter] + (id.at(18) < 0 ? -times : times));
    }

    public Bytes encode() {
        return Bytes.of(counters);
    }

    /** Estimates the number of ids that are in only one of this set and the set with the given counters. */
    public int differences(Bytes other) {
        int sum = 0;
        for (int i = 0; i < BYTES; i++) {
            int difference = (byte) (counters[i] - other.at(i));
            sum += difference * difference;
        }
        return sum;
    }
}

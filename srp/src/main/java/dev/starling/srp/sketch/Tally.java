package dev.starling.srp.sketch;

import dev.starling.core.Bytes;

/**
 * Twenty counters from which the size of a difference is estimated (Alon, Matias, Szegedy 1996): each id adds 1 or −1 to one of them.
 * What two sets share cancels, and the squares of what is left sum up to the number of differing ids, give or take a third.
 */
public final class Tally {
    /** Counters, of a byte each. */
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

    /** About how many ids are in only one of this set and the one with these counters. */
    public int differences(Bytes other) {
        int sum = 0;
        for (int i = 0; i < BYTES; i++) {
            int difference = (byte) (counters[i] - other.at(i));
            sum += difference * difference;
        }
        return sum;
    }
}

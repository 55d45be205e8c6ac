package dev.starling.internal.quic.recovery;

import java.util.Arrays;

/** The maximum of a value over the last ten round trips that had a sample. */
final class MaxFilter {
    /** Linux's bbr_bw_rtts, and BBR.ExtraAckedFilterLen of the draft. */
    private static final int ROUNDS = 10;

    private final long[] maxima = new long[ROUNDS];
    private int slot;
    private long lastRound;
    private long max;

    long get() {
        return max;
    }

    /** Replaces all samples with one. */
    void reset(long round, long sample) {
        Arrays.fill(maxima, 0);
        max = 0;
        add(round, sample);
    }

    void add(long round, long sample) {
        if (round != lastRound) {
            lastRound = round;
            slot = (slot + 1) % ROUNDS;
            maxima[slot] = 0;
            max = 0;
            for (long value : maxima) {
                max = Math.max(max, value);
            }
        }
        maxima[slot] = Math.max(maxima[slot], sample);
        max = Math.max(max, sample);
    }
}

package dev.starling.quic.recovery;

/** The maximum of a value over the last ten round trips that had a sample. */
final class MaxFilter {
    private static final int ROUNDS = 10;

    private final long[] maxima = new long[ROUNDS];
    private int slot;
    private long lastRound;
    private long max;

    long get() {
        return max;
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

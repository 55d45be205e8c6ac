package dev.starling.internal.srp.group;

import java.util.random.RandomGenerator;

/**
 * Numbers the periods in which an author's wall clock has only advanced. The author adds the number to the lifetime of its strict messages,
 * in milliseconds. A {@link ReplayWindow} has one floor for each lifetime, so the floor that earlier messages have raised does not block
 * those written after the clock was set back. A new run draws a new number, because the clock may have been set in between.
 */
public final class ClockEra {
    private static final int ERAS = 1000;

    private int era;
    private long latestMs = Long.MAX_VALUE;

    /** Returns the number for a message that is written at the given time. It is below one thousand. */
    public int at(long epochMs, RandomGenerator random) {
        if (epochMs < latestMs) {
            era = (era + 1 + random.nextInt(ERAS - 1)) % ERAS;
        }
        latestMs = epochMs;
        return era;
    }
}

package dev.starling.internal.core.util;

import static dev.starling.internal.core.util.Nanos.MS;

/**
 * Detects that this machine has slept, which on Linux and macOS stops the monotonic clock but not the wall clock. Setting the wall clock
 * forward looks the same, so a caller must be able to recover from a false result. On Windows, both clocks keep running. This class then
 * detects nothing, and the caller's timers expire instead.
 */
public final class SuspensionDetector {
    /** A smaller difference can be a pause between the readings of the two clocks. */
    private static final long JUMP_MIN_MS = 1000;

    private boolean started;
    private long offsetMs;

    /** Returns the time for which the machine has slept since the last call, or 0. */
    public long sleptNs(long nowNs, long epochMs) {
        long jumpMs = jumpMs(nowNs, epochMs);
        return jumpMs < JUMP_MIN_MS ? 0 : Math.min(jumpMs, Long.MAX_VALUE / MS) * MS;
    }

    /** Returns whether the wall clock has jumped in either direction since the last call. Setting it back can hide a sleep. */
    public boolean mayHaveSlept(long nowNs, long epochMs) {
        return Math.abs(jumpMs(nowNs, epochMs)) >= JUMP_MIN_MS;
    }

    private long jumpMs(long nowNs, long epochMs) {
        long nextOffsetMs = epochMs - nowNs / MS;
        long jumpMs = started ? nextOffsetMs - offsetMs : 0;
        started = true;
        offsetMs = nextOffsetMs;
        return jumpMs;
    }
}

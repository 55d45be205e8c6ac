package dev.starling.internal.core.util;

/** Units of time in nanoseconds, the unit of the monotonic clock and of all deadlines. */
public final class Nanos {
    public static final long MS = 1_000_000;
    public static final long SECOND = 1000 * MS;
    public static final long MINUTE = 60 * SECOND;
    public static final long HOUR = 60 * MINUTE;

    private Nanos() {}
}

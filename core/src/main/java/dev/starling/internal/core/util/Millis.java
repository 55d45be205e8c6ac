package dev.starling.internal.core.util;

/** Units of time in milliseconds, the unit of the wall clock and of the laboratory's ticks. */
public final class Millis {
    public static final int SECOND_MS = 1000;
    public static final int MINUTE_MS = 60 * SECOND_MS;
    public static final int HOUR_MS = 60 * MINUTE_MS;
    public static final long DAY_MS = 24L * HOUR_MS;

    private Millis() {}
}

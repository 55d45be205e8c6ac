package dev.starling.internal.torrent.utp;

import static dev.starling.internal.core.util.Nanos.MINUTE;

/**
 * LEDBAT congestion control (RFC 6817). The window grows while the queuing delay is below 100 ms and shrinks above it.
 */
final class Ledbat {
    private static final double TARGET_US = 100_000;
    private static final double GROWTH_BYTES = 3_000;
    private static final double WINDOW_MAX = 8 << 20;
    private static final int RECENT = 3;

    private final int packetBytes;
    private double window;
    private boolean slowStart = true;

    // The clocks of the two sides differ, so the queuing delay is measured against the base delay. They also drift, so
    // the base is the minimum of two minutes.
    private int baseDelay;
    private int previousBaseDelay;
    private long minuteNs = Long.MIN_VALUE;
    private final int[] recent = new int[RECENT];
    private int samples;

    Ledbat(int packetBytes) {
        this.packetBytes = packetBytes;
        window = 4.0 * packetBytes;
    }

    int window() {
        return (int) window;
    }

    /**
     * Updates the window for an acknowledgement.
     *
     * @param delayUs the one-way delay that the remote peer measured, including the clock offset
     * @param inFlight the bytes in flight before this acknowledgement
     */
    void acked(int bytes, int delayUs, int inFlight, long nowNs) {
        if (nowNs - minuteNs > MINUTE || minuteNs == Long.MIN_VALUE) {
            previousBaseDelay = minuteNs == Long.MIN_VALUE ? delayUs : baseDelay;
            baseDelay = delayUs;
            minuteNs = nowNs;
        }
        if (delayUs - baseDelay < 0) {
            baseDelay = delayUs;
        }
        int base = baseDelay - previousBaseDelay < 0 ? baseDelay : previousBaseDelay;
        recent[samples % RECENT] = delayUs - base;
        samples++;
        int queuingDelay = recent[0];
        for (int i = 1; i < Math.min(samples, RECENT); i++) {
            queuingDelay = Math.min(queuingDelay, recent[i]);
        }
        double room = (TARGET_US - queuingDelay) / TARGET_US;
        // The window grows only while it is being used.
        boolean full = inFlight + packetBytes >= window;
        if (slowStart && room > 0.1) {
            window += full ? bytes : 0;
        } else {
            slowStart = false;
            double change = GROWTH_BYTES * Math.max(-1, room) * bytes / window;
            window += change < 0 || full ? change : 0;
        }
        window = Math.clamp(window, packetBytes, WINDOW_MAX);
    }

    void lost() {
        slowStart = false;
        window = Math.max(2.0 * packetBytes, window / 2);
    }

    void timedOut() {
        slowStart = true;
        window = packetBytes;
    }
}

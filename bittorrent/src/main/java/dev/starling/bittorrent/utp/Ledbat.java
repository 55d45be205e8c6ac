package dev.starling.bittorrent.utp;

/**
 * LEDBAT congestion control (RFC 6817). The window grows while the queuing delay is below 100 ms and shrinks above it.
 */
final class Ledbat {
    private static final double TARGET_US = 100_000;
    private static final double GROWTH_BYTES = 3_000;
    private static final double MOST = 8 << 20;
    private static final long MINUTE_NS = 60_000_000_000L;
    private static final int RECENT = 3;

    private final int packetBytes;
    private double window;
    private boolean starting = true;

    // The clocks of the two sides differ, so the queuing delay is measured against the base delay. They also drift, so
    // the base is the minimum of two minutes.
    private int shortest;
    private int shortestBefore;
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
     * @param underWay the bytes in flight before this acknowledgement
     */
    void acked(int bytes, int delayUs, int underWay, long nowNs) {
        if (nowNs - minuteNs > MINUTE_NS || minuteNs == Long.MIN_VALUE) {
            shortestBefore = minuteNs == Long.MIN_VALUE ? delayUs : shortest;
            shortest = delayUs;
            minuteNs = nowNs;
        }
        if (delayUs - shortest < 0) {
            shortest = delayUs;
        }
        int base = shortest - shortestBefore < 0 ? shortest : shortestBefore;
        recent[samples % RECENT] = delayUs - base;
        samples++;
        int waits = recent[0];
        for (int i = 1; i < Math.min(samples, RECENT); i++) {
            waits = Math.min(waits, recent[i]);
        }
        double room = (TARGET_US - waits) / TARGET_US;
        // The window grows only while it is being used.
        boolean full = underWay + packetBytes >= window;
        if (starting && room > 0.1) {
            window += full ? bytes : 0;
        } else {
            starting = false;
            double change = GROWTH_BYTES * Math.max(-1, room) * bytes / window;
            window += change < 0 || full ? change : 0;
        }
        window = Math.clamp(window, packetBytes, MOST);
    }

    void lost() {
        starting = false;
        window = Math.max(2.0 * packetBytes, window / 2);
    }

    void silent() {
        starting = true;
        window = packetBytes;
    }
}

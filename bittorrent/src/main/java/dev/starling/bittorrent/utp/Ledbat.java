package dev.starling.bittorrent.utp;

/** How many bytes may be under way (RFC 6817): more while packets hardly wait on their way, fewer when they wait longer than 100 ms. */
final class Ledbat {
    private static final double TARGET_US = 100_000;
    private static final double GROWTH_BYTES = 3_000;
    private static final double MOST = 8 << 20;
    private static final long MINUTE_NS = 60_000_000_000L;
    private static final int RECENT = 3;

    private final int packetBytes;
    private double window;
    private boolean starting = true;

    // Clocks of both sides differ, so only what a delay has more than the shortest one counts. Clocks drift: the
    // shortest of two minutes.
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
     * Bytes have arrived.
     *
     * @param delayUs what the other side has measured, by clocks that differ
     * @param underWay how many there were, the arrived ones among them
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
        // What was not filled says nothing about what there is room for.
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

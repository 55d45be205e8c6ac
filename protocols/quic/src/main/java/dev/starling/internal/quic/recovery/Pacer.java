package dev.starling.internal.quic.recovery;

import static dev.starling.internal.core.util.Nanos.MS;
import static dev.starling.internal.core.util.Nanos.SECOND;

/** Spreads packets over time (RFC 9002 §7.7). It is a token bucket whose rate, in bytes per second, changes with each acknowledgment. */
final class Pacer {
    private static final int QUANTUM_BYTES_MIN = 1500;
    private static final int QUANTUM_BYTES_MAX = 64 << 10;

    /** The bucket holds the tokens of this time, so that a timer with a resolution of 1 ms loses none. */
    private static final long BURST_NS = 2 * MS;

    /** A sender that has waited for the pacer may make up for this much delay of its timer, as on a busy machine or on Windows. */
    private static final long LATENESS_NS_MAX = 16 * MS;

    private boolean refused;
    private double tokens = Bbr.INITIAL_WINDOW_BYTES;
    private long filledNs;

    /** Returns the size of the batch for which the sender wakes up. */
    static int quantumBytes(double rate) {
        return Math.clamp((long) (rate * MS / SECOND), QUANTUM_BYTES_MIN, QUANTUM_BYTES_MAX);
    }

    boolean allows(int bytes, double rate, long nowNs) {
        double filled = Math.min(tokens + rate * (nowNs - filledNs) / SECOND, capacity(rate, LATENESS_NS_MAX));
        tokens = refused ? filled : Math.min(filled, Math.max(tokens, capacity(rate, BURST_NS)));
        filledNs = nowNs;
        refused = tokens < bytes;
        return !refused;
    }

    private static double capacity(double rate, long durationNs) {
        return Math.max(Bbr.INITIAL_WINDOW_BYTES, rate * durationNs / SECOND);
    }

    /** The two probes of a timeout do not wait for the pacer, so the packets after them make up for it. */
    void onSent(int bytes) {
        tokens = Math.max(-2.0 * QUANTUM_BYTES_MIN, tokens - bytes);
    }

    /** Returns the time of the next batch, after {@link #allows} has refused a packet. */
    long nextNs(double rate) {
        return filledNs + 1 + (long) ((quantumBytes(rate) - tokens) * SECOND / rate);
    }
}

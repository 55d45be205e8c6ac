package dev.starling.internal.libp2p.yamux;

import dev.starling.config.YamuxConfig;

/**
 * The receive window of one stream. It tracks how much the remote peer may send, and decides when to send a window
 * update (spec, Flow Control).
 */
final class YamuxReceiveWindow {
    /** A reader is slow if it needs this time, and {@link #SLOW_RTTS}, for half of its window. */
    private static final long SLOW_NS = 250_000_000L;

    private static final int SLOW_RTTS = 16;

    private final YamuxConfig.Windows config;
    private int size = YamuxCodec.FIRST_WINDOW;
    private int credit = YamuxCodec.FIRST_WINDOW;
    /** The bytes that frame headers have announced and that have not been consumed yet. */
    private int held;
    /** The bytes that were passed to the application and have not been consumed yet. */
    private int delivered;

    private long grantedNs;
    /** Whether the last update found a queue. A reader that then empties it in one batch is not fast. */
    private boolean queued;

    YamuxReceiveWindow(YamuxConfig.Windows config, long nowNs) {
        this.config = config;
        grantedNs = nowNs;
    }

    /** Returns the window size, which is the most that the application may have to buffer for this stream. */
    int size() {
        return size;
    }

    /** Returns the number of bytes that the remote peer may still send. */
    int credit() {
        return credit;
    }

    int unread() {
        return delivered;
    }

    /** Returns whether all announced bytes have been consumed. */
    boolean isEmpty() {
        return held == 0;
    }

    /** Accounts for a Data frame of {@code bytes}. Returns false if that exceeds the granted credit. */
    boolean announce(long bytes) {
        if (bytes > credit) {
            return false;
        }
        credit -= (int) bytes;
        held += (int) bytes;
        return true;
    }

    void deliver(int bytes) {
        delivered += bytes;
    }

    void consume(int bytes) {
        delivered -= bytes;
        held -= bytes;
    }

    /**
     * Returns whether a window update is due: half of the window is free, less the part that a sender like us never
     * uses. With a threshold of exactly half, such a sender could not fill the second half and would stall for an RTT.
     */
    boolean grantDue() {
        return size - credit - held >= size / 2 - YamuxCodec.UNUSED_CREDIT;
    }

    /**
     * Returns the amount by which the window should grow. It doubles if the remote peer used up the last update
     * quickly.
     *
     * @param rttNs the RTT, or a negative number while it is unknown
     */
    int growth(long nowNs, long rttNs) {
        boolean quick = !queued && rttNs > 0 && nowNs - grantedNs < config.growWithinRtts() * rttNs;
        return quick ? (int) Math.min(2L * size, config.bytesMax()) - size : 0;
    }

    /**
     * Shrinks the window by a quarter if it only holds a queue for a slow reader, and returns the decrease. At a relay, that queue would
     * delay all streams of the circuit. Call this only when an update is due, so that the update stays positive.
     */
    int shrinkIfQueued(long nowNs, long rttNs) {
        queued = delivered >= size / 4 && nowNs - grantedNs > Math.max(SLOW_NS, SLOW_RTTS * rttNs);
        int less = queued ? Math.min(size / 4, size - YamuxCodec.FIRST_WINDOW) : 0;
        size -= less;
        return less;
    }

    /** Enlarges the window, after the memory has been reserved. */
    void grow(int bytes) {
        size += bytes;
    }

    /** Grants all free space to the remote peer, and returns the increment. */
    int grant(long nowNs) {
        int increment = size - credit - held;
        credit += increment;
        grantedNs = nowNs;
        return increment;
    }
}

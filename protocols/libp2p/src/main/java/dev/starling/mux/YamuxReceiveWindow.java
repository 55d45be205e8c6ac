package dev.starling.mux;

/**
 * The receive window of one stream. It tracks how much the remote peer may send, and decides when to send a window
 * update (spec, Flow Control).
 */
final class YamuxReceiveWindow {
    private final YamuxConfig.Windows config;
    private int size = YamuxCodec.FIRST_WINDOW;
    private int credit = YamuxCodec.FIRST_WINDOW;
    /** The bytes that frame headers have announced and that have not been consumed yet. */
    private int held;
    /** The bytes that were passed to the application and have not been consumed yet. */
    private int delivered;

    private long grantedNs;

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
        boolean quick = rttNs > 0 && nowNs - grantedNs < config.growWithinRtts() * rttNs;
        return quick ? (int) Math.min(2L * size, config.bytesMax()) - size : 0;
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

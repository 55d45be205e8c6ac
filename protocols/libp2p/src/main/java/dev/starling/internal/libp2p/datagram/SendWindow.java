package dev.starling.internal.libp2p.datagram;

/**
 * Limits the unconfirmed bytes on a flow's stream. What has entered a stream cannot be dropped, so without this limit an application that
 * sends faster than the path would fill the buffers of TCP and of a relay, and all its datagrams would be late.
 */
final class SendWindow {
    static final int BYTES_MAX = 1 << 20;
    private static final int BYTES_MIN = 8 << 10;
    private static final int BYTES_FIRST = 128 << 10;

    private long window = BYTES_FIRST;
    private long written;
    private long confirmed;
    /** Confirmations up to this offset describe the time before the last reduction. */
    private long reducedAt;

    void onWrite(int bytes) {
        written += bytes;
    }

    long written() {
        return written;
    }

    boolean isOpen() {
        return written - confirmed < window;
    }

    /** Returns whether a confirmation should be requested, if the last request was at the given offset. */
    boolean needsConfirmation(long requestedAt) {
        return written - requestedAt >= window / 4;
    }

    /** @param delayed whether the data before this offset has waited too long on the path */
    void onConfirmation(long offset, boolean delayed) {
        long inFlight = written - confirmed;
        if (delayed && offset > reducedAt) {
            window = Math.max(BYTES_MIN, Math.min(window, inFlight) / 2);
            reducedAt = written;
        } else if (!delayed && 2 * inFlight >= window) {
            window = Math.min(BYTES_MAX, window + (offset - confirmed) / 4);
        }
        confirmed = offset;
    }
}

package dev.starling.internal.libp2p.resume;

import org.jspecify.annotations.Nullable;

/** The offsets of the sending direction: {@code acknowledged ≤ sent ≤ written}, each followed by the FIN. */
final class SendState {
    /** The application may be this far ahead of the window, so that a short write does not block. */
    private static final int BEYOND_WINDOW_BYTES = 32 << 10;

    /** More unsent data would not increase the throughput. */
    private static final int UNSENT_BYTES_MAX = 1 << 20;

    /** The bounds for the distance between two requests for an acknowledgement. */
    private static final int REQUEST_BYTES_MIN = 8 << 10;

    private static final int REQUEST_BYTES_MAX = 1 << 20;

    private long written;
    private boolean finished;
    private long sent;
    private long highestSent;
    private long acknowledged;
    private long requestedAt;
    private long limit = ReceiveState.INITIAL_WINDOW_BYTES;

    int room() {
        return finished
                ? 0
                : (int) Math.max(0, Math.min(limit + BEYOND_WINDOW_BYTES, sent + UNSENT_BYTES_MAX) - written);
    }

    void write(int bytes) {
        if (bytes > room()) {
            throw new IllegalStateException("a write of " + bytes + " bytes exceeds the room of " + room());
        }
        written += bytes;
    }

    void finish() {
        finished = true;
    }

    /** Returns the number of acknowledged bytes, without the FIN. */
    long acknowledgedBytes() {
        return Math.min(acknowledged, written);
    }

    boolean isComplete() {
        return acknowledged > written;
    }

    /** Returns false if the other side acknowledges what was never sent. Frames from two carriers may arrive in any order. */
    boolean acknowledge(ResumeFrame.Ack ack) {
        if (ack.received() > highestSent) {
            return false;
        }
        acknowledged = Math.max(acknowledged, ack.received());
        sent = Math.max(sent, acknowledged);
        limit = Math.max(limit, ack.limit());
        return true;
    }

    /** Continues after the last acknowledged byte, because the carrier has changed. */
    void rewind() {
        sent = acknowledged;
        requestedAt = acknowledged;
    }

    boolean hasFrame() {
        return sent < Math.min(written, limit) || (finished && sent == written);
    }

    /** Returns the next DATA frame with at most this much data, or the FIN, or null. */
    @Nullable
    ResumeFrame next(int bytesMax) {
        long offset = sent;
        int length = (int) Math.min(bytesMax, Math.min(written, limit) - offset);
        if (length <= 0 && !(finished && offset == written)) {
            return null;
        }
        sent += Math.max(1, length);
        highestSent = Math.max(highestSent, sent);
        if (length <= 0) {
            return new ResumeFrame.Fin(offset);
        }
        // Four requests for each buffer's worth of data keep the buffer from stalling the sender.
        boolean request =
                sent - requestedAt >= Math.clamp((written - acknowledged) / 4, REQUEST_BYTES_MIN, REQUEST_BYTES_MAX);
        if (request) {
            requestedAt = sent;
        }
        return new ResumeFrame.Data(offset, length, request, sent == limit);
    }
}

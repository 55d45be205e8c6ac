package dev.starling.internal.libp2p.resume;

import java.util.function.IntPredicate;

/**
 * The offsets and the window of the receiving direction. The stream needs flow control of its own, because acknowledgements share the
 * carrier with data, so the carrier must always be read.
 */
final class ReceiveState {
    /** The window that both sides assume for a new stream, as in yamux. */
    static final int INITIAL_WINDOW_BYTES = 256 << 10;

    /** The window quadruples below this size, so that it grows faster than the multiplexer's, and doubles from then on. */
    private static final int FAST_GROWTH_BYTES = 4 << 20;

    private final int windowBytesMax;
    private final IntPredicate reserve;
    private int window = INITIAL_WINDOW_BYTES;
    private long received;
    private boolean finished;
    private long consumed;
    private long limit = INITIAL_WINDOW_BYTES;
    private boolean senderBlocked;

    ReceiveState(int windowBytesMax, IntPredicate reserve) {
        this.windowBytesMax = windowBytesMax;
        this.reserve = reserve;
    }

    boolean isComplete() {
        return finished;
    }

    ResumeFrame.Ack ack() {
        return new ResumeFrame.Ack(received + (finished ? 1 : 0), limit);
    }

    /** Returns the number of new bytes at the end of the frame, or −1 if it leaves a gap or exceeds the window or the FIN. */
    int receive(ResumeFrame.Data data) {
        long end = data.offset() + data.length();
        if (data.offset() > received || end > (finished ? received : limit)) {
            return -1;
        }
        int fresh = (int) Math.max(0, end - received);
        received += fresh;
        senderBlocked |= data.blocked();
        return fresh;
    }

    /** Returns false if the FIN is not at the end of the data. */
    boolean finish(long offset) {
        finished |= offset == received;
        return offset == received;
    }

    /** Records that the application has read bytes, and returns whether the limit has risen. */
    boolean consume(int bytes) {
        consumed += bytes;
        // The window is the bottleneck if the sender has used it up and the reader has run out of data.
        if (senderBlocked && consumed == received) {
            senderBlocked = false;
            int larger = (int) Math.min(windowBytesMax, (window < FAST_GROWTH_BYTES ? 4L : 2L) * window);
            if (larger > window && reserve.test(larger - INITIAL_WINDOW_BYTES)) {
                window = larger;
            }
        }
        if (finished || consumed + window - limit < window / 4) {
            return false;
        }
        limit = consumed + window;
        return true;
    }
}

package dev.starling.peer.flow;

import dev.starling.mux.YamuxConfig;
import dev.starling.mux.YamuxMachine;
import java.util.function.LongSupplier;

/**
 * The receive window of a stream on a transport whose streams share one window, as in QUIC and SCTP. A Starling sender stays below
 * the {@link #limit}, so the receiver can always empty the shared window, and a stalled reader blocks only its own stream. Confined
 * to the connection's event loop.
 */
public final class ReceiveWindow {
    /** The limit that both sides assume for a new stream. */
    public static final int INITIAL_BYTES = YamuxConfig.Windows.FIRST_BYTES;

    /** A fast reader's window grows to this size whatever the RTT, because scheduling delays dominate on short paths. */
    private static final int BULK_BYTES = 2 << 20;

    /** A reader is fast if it consumes half of its window in this time. */
    private static final long FAST_NS = 50_000_000L;

    private final long stream;
    private final YamuxConfig.Windows config;
    private final YamuxMachine.Growth growth;
    private int size = INITIAL_BYTES;
    private long consumed;
    private long limit = INITIAL_BYTES;
    private long raisedNs;

    public ReceiveWindow(long stream, YamuxConfig.Windows config, YamuxMachine.Growth growth) {
        this.stream = stream;
        this.config = config;
        this.growth = growth;
    }

    /** Returns the most unread bytes that a sender within the limit can cause. */
    public int size() {
        return size;
    }

    /** Returns the offset in the stream up to which the remote peer may send. */
    public long limit() {
        return limit;
    }

    /** Records bytes that were read or discarded, and returns whether the limit must be sent. */
    public boolean consume(long bytes, long nowNs, LongSupplier rttNs) {
        if (consumed == 0) {
            raisedNs = nowNs;
        }
        consumed += bytes;
        if (limit - consumed > size / 2) {
            return false;
        }
        long elapsedNs = nowNs - raisedNs;
        boolean fast = elapsedNs < FAST_NS;
        if (elapsedNs < config.growWithinRtts() * rttNs.getAsLong()
                || (fast && size < BULK_BYTES && !growth.isScarce())) {
            grow();
        } else if (!fast && size > INITIAL_BYTES && growth.isScarce()) {
            shrink();
        }
        limit = consumed + size;
        raisedNs = nowNs;
        return true;
    }

    private void grow() {
        int more = (int) Math.min(Math.max(2L * size, BULK_BYTES / 2), config.bytesMax()) - size;
        if (more > 0 && growth.take(stream, more)) {
            size += more;
        }
    }

    /** At most half of the window is outstanding, so halving it never lowers the limit. */
    private void shrink() {
        int less = size - Math.max(INITIAL_BYTES, size / 2);
        growth.shrink(stream, less);
        size -= less;
    }

    /** Releases the memory of a stream that has ended. */
    public void release() {
        growth.giveBack(stream);
    }
}

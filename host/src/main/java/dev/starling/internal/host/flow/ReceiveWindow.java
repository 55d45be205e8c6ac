package dev.starling.internal.host.flow;

import dev.starling.config.YamuxConfig;
import dev.starling.internal.libp2p.yamux.YamuxMachine;
import java.util.function.LongSupplier;

/**
 * The receive window of a stream on a transport whose streams share one window, as in QUIC and SCTP. A Starling sender stays below
 * the {@link #limit}, so the receiver can always empty the shared window, and a stalled reader blocks only its own stream. Confined
 * to the connection's event loop.
 */
public final class ReceiveWindow {
    /** The limit that both sides assume for a new stream. */
    public static final int INITIAL_BYTES = YamuxConfig.Windows.INITIAL_BYTES;

    /** A fast reader's window grows to this size whatever the RTT, because scheduling delays dominate on short paths. */
    private static final int BULK_BYTES = 2 << 20;

    /** A reader is fast if it consumes half of its window in this time. */
    private static final long FAST_NS = 50_000_000L;

    /** A reader is slow if it needs this time, and {@link #SLOW_RTTS}, for half of its window. */
    private static final long SLOW_NS = 250_000_000L;

    private static final int SLOW_RTTS = 16;

    private final long stream;
    private final YamuxConfig.Windows config;
    private final YamuxMachine.Growth growth;
    private int size = INITIAL_BYTES;
    private long received;
    private long consumed;
    private long limit = INITIAL_BYTES;
    private long raisedNs;
    /** Whether the last update found a queue. A reader that then empties it in one batch is not fast. */
    private boolean queued;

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

    /** Records bytes that wait for the reader. */
    public void receive(long bytes) {
        received += bytes;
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
        boolean quick = elapsedNs < config.growWithinRtts() * rttNs.getAsLong()
                || (fast && size < BULK_BYTES && !growth.isScarce());
        boolean wasQueued = queued;
        queued = isQueued(elapsedNs, rttNs.getAsLong());
        if (quick && !wasQueued) {
            grow();
        } else if (!fast && size > INITIAL_BYTES && growth.isScarce()) {
            shrinkTo(size / 2);
        } else if (size > INITIAL_BYTES && queued) {
            shrinkTo(size - size / 4);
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

    /** Returns whether the window only holds a queue for a slow reader. At a relay, that queue delays all streams of the circuit. */
    private boolean isQueued(long elapsedNs, long rttNs) {
        return received - consumed >= size / 4 && elapsedNs > Math.max(SLOW_NS, SLOW_RTTS * rttNs);
    }

    /** At most half of the window is outstanding, so halving it never lowers the limit. */
    private void shrinkTo(int bytes) {
        int less = size - Math.max(INITIAL_BYTES, bytes);
        growth.shrink(stream, less);
        size -= less;
    }

    /** Releases the memory of a stream that has ended. */
    public void release() {
        growth.giveBack(stream);
    }
}

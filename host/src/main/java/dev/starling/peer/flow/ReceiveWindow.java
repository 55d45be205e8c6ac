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

    /** A window grows to this size whatever the RTT, because scheduling delays dominate on short paths. */
    private static final int BULK_BYTES = 2 << 20;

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

    /** Records bytes that were read or discarded, and returns whether the limit has risen and must be sent. */
    public boolean consume(long bytes, long nowNs, LongSupplier rttNs) {
        consumed += bytes;
        if (limit - consumed > size / 2) {
            return false;
        }
        int more = (int) Math.min(Math.max(2L * size, BULK_BYTES / 2), config.bytesMax()) - size;
        if (more > 0
                && (size < BULK_BYTES || nowNs - raisedNs < config.growWithinRtts() * rttNs.getAsLong())
                && growth.take(stream, more)) {
            size += more;
        }
        limit = consumed + size;
        raisedNs = nowNs;
        return true;
    }

    /** Releases the memory of a stream that has ended. */
    public void release() {
        growth.giveBack(stream);
    }
}

package dev.starling.net.quic.stream;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.util.concurrent.Future;
import java.util.function.Consumer;

/**
 * Detects STOP_SENDING on a stream whose writer is blocked. Netty reports that frame only by failing a write, so one byte
 * of the stream is left in its queue. That byte does not count as an unaccepted write of the connection, because a stalled
 * reader would then block all other streams.
 */
public final class StopSendingWatch {
    /** The time without progress after which a stream is watched. Shorter waits are usual in a bulk transfer. */
    private static final long STALLED_NS = 150_000_000L;

    /** The limit on the empty writes behind one byte, each of which stays in the queue. */
    private static final int RECHECKS_MAX = 256;

    private final QuicStreamChannel channel;
    private boolean watching;
    private int rechecks;
    private long blockedAtBytes = -1;
    private long blockedSinceNs;

    public StopSendingWatch(QuicStreamChannel channel) {
        this.channel = channel;
    }

    public boolean isWatching() {
        return watching;
    }

    /** Records that the stream is blocked after this many bytes, and returns whether it has been for a while. */
    public boolean isStalled(long sentBytes, long nowNs) {
        if (sentBytes != blockedAtBytes) {
            blockedAtBytes = sentBytes;
            blockedSinceNs = nowNs;
        }
        return nowNs - blockedSinceNs >= STALLED_NS;
    }

    /** Writes the stream's next byte, and reports when quiche has accepted or rejected it. */
    public void watch(ByteBuf next, Consumer<Future<?>> outcome) {
        watching = true;
        rechecks = 0;
        channel.write(next).addListener(done -> {
            watching = false;
            outcome.accept(done);
        });
    }

    /** Makes Netty offer the byte to quiche again. It does that by itself only while the congestion window is open. */
    public void recheck() {
        if (watching && rechecks < RECHECKS_MAX) {
            rechecks++;
            channel.write(Unpooled.EMPTY_BUFFER);
        }
    }
}

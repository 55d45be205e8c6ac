package dev.starling.net.quic;

import dev.starling.core.Env;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamType;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Repeats, as stream data, each FIN that was sent without data, because quiche may fail to retransmit a bare FIN but
 * always retransmits data. A notice is a stream id and a final size of eight bytes each. Notices travel on the single
 * unidirectional stream that Starling allows.
 *
 * <p>Two notices with negative stream ids carry the halves of the sender's stateless reset token. Netty can send only one
 * token for all connections as a transport parameter, and quiche ignores the tokens of later connection ids. The other negative ids belong to
 * {@link StreamLimits}.
 */
final class FinNotices {
    /**
     * The unidirectional stream limit, which identifies a Starling peer: rust-libp2p allows none and go-libp2p five.
     */
    static final int STREAMS = 1;

    static final int WINDOW_BYTES = 64 << 10;

    private static final int NOTICE_BYTES = 2 * Long.BYTES;
    private static final long TOKEN_FIRST_HALF = -1;
    private static final long TOKEN_SECOND_HALF = -2;
    /** The batching delay. Nearly all FINs arrive without help. */
    private static final long BATCH_DELAY_NS = 100_000_000L;

    /** Receives notices. */
    interface Listener {
        void notice(long id, long value);
    }

    private final QuicChannel channel;
    private final Runnable writable;
    private final ByteArrayOutputStream batch = new ByteArrayOutputStream();
    private @Nullable QuicStreamChannel stream;
    private @Nullable ChannelFuture writing;
    private long batchesSent;
    private long deadlineNs = Env.NEVER;

    /** @param writable called when a batch that had to wait has been accepted */
    FinNotices(QuicChannel channel, Runnable writable) {
        this.writable = writable;
        this.channel = channel;
    }

    static void read(QuicStreamChannel theirs, Listener listener, Consumer<byte[]> resetToken) {
        theirs.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            private final ByteBuffer notice = ByteBuffer.allocate(NOTICE_BYTES);
            private long firstHalf;

            @Override
            public void channelRead(ChannelHandlerContext context, Object message) {
                ByteBuf in = (ByteBuf) message;
                while (in.isReadable()) {
                    if (!notice.put(in.readByte()).hasRemaining()) {
                        received(notice.getLong(0), notice.getLong(Long.BYTES));
                        notice.clear();
                    }
                }
                in.release();
            }

            private void received(long id, long value) {
                if (id == TOKEN_FIRST_HALF) {
                    firstHalf = value;
                } else if (id == TOKEN_SECOND_HALF) {
                    resetToken.accept(pair(firstHalf, value));
                } else {
                    listener.notice(id, value);
                }
            }

            // A reset means that the remote peer sends no more notices.
            @Override
            public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                context.close();
            }
        });
    }

    boolean isRemoteStarling() {
        return stream != null || areAllowedOn(channel);
    }

    /** Returns whether the remote peer is Starling, provided that no notice has been sent yet. */
    static boolean areAllowedOn(QuicChannel channel) {
        return channel.peerAllowedStreams(QuicStreamType.UNIDIRECTIONAL) == STREAMS;
    }

    /** Queues a notice, unless the remote peer does not accept notices or has left a full window of them unread. */
    void add(long ended, long bytes, long nowNs) {
        if (isRemoteStarling() && batch.size() < WINDOW_BYTES) {
            batch.writeBytes(pair(ended, bytes));
            deadlineNs = Math.min(deadlineNs, nowNs + BATCH_DELAY_NS);
        }
    }

    void addResetToken(byte[] token, long nowNs) {
        ByteBuffer halves = ByteBuffer.wrap(token);
        add(TOKEN_FIRST_HALF, halves.getLong(), nowNs);
        add(TOKEN_SECOND_HALF, halves.getLong(), nowNs);
    }

    /** Sends a notice without any effect, which the remote transport acknowledges. Returns false if the peer accepts no notices. */
    boolean sendKeepAlive(long nowNs) {
        add(TOKEN_FIRST_HALF, 0, nowNs);
        send(nowNs);
        return isRemoteStarling();
    }

    private static byte[] pair(long first, long second) {
        return ByteBuffer.allocate(NOTICE_BYTES).putLong(first).putLong(second).array();
    }

    boolean isEmpty() {
        return batch.size() == 0;
    }

    long batchesSent() {
        return batchesSent;
    }

    long deadlineNs() {
        return deadlineNs;
    }

    /**
     * Sends the limits at once, because a sender may be waiting for them.
     */
    void sendLimits(StreamLimits limits, long nowNs) {
        if (limits.hasUnsent() && (writing == null || writing.isDone())) {
            limits.drainTo((id, limit) -> batch.writeBytes(pair(id, limit)));
            send(nowNs);
        }
    }

    /** Sends the queued notices, unless the previous batch is still waiting. */
    void send(long nowNs) {
        if (isEmpty()) {
            return;
        }
        ChannelFuture before = writing;
        if (before != null && !before.isDone()) {
            deadlineNs = nowNs + BATCH_DELAY_NS;
            return;
        }
        if (stream == null) {
            stream = channel.createStream(QuicStreamType.UNIDIRECTIONAL, null).getNow();
        }
        // No stream can be created after the connection has closed.
        if (stream != null) {
            writing = stream.writeAndFlush(Unpooled.wrappedBuffer(batch.toByteArray()));
            if (!writing.isDone()) {
                writing.addListener(done -> writable.run());
            }
        }
        batchesSent++;
        batch.reset();
        deadlineNs = Env.NEVER;
    }
}

package dev.starling.net.quic.datagram;

import dev.starling.peer.flow.DatagramFrames;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionStats;
import java.nio.ByteBuffer;
import java.util.function.LongSupplier;

/**
 * Sends DATAGRAM frames so that they do not accumulate in quiche. quiche queues a frame that does not fit into the congestion window.
 * Netty can neither read nor purge that queue, and reports success for a frame that it discards because the queue is full. This class
 * therefore pauses after a frame that has not left at once, and the others wait where they can expire and be counted.
 */
public final class QuicDatagrams extends DatagramFrames {
    /** The length of quiche's send queue. It is a reserve, because packets with only acknowledgements can be mistaken for frames. */
    public static final int SEND_QUEUE_FRAMES = 64;

    /** The length of quiche's receive queue, which Netty empties after each packet. It holds a packet full of the smallest fragments. */
    public static final int RECEIVE_QUEUE_FRAMES = 128;

    private static final int QUEUED_FRAMES_MAX = 8;

    private final QuicChannel channel;
    private final LongSupplier socketBytes;
    private final Runnable awaitPacket;
    private boolean blocked;
    private int queuedFrames;
    /** The connection's count of sent bytes at which the queued frames have left. quiche alternates them with STREAM frames. */
    private long emptyAt;

    /**
     * @param socketBytes returns the number of bytes that the UDP socket has sent
     * @param awaitPacket requests a call of {@link #resume} after the next received packet
     */
    public QuicDatagrams(QuicChannel channel, LongSupplier socketBytes, Runnable awaitPacket) {
        this.channel = channel;
        this.socketBytes = socketBytes;
        this.awaitPacket = awaitPacket;
    }

    @Override
    protected boolean isNegotiated() {
        return ExtensionWatch.isNegotiated(channel);
    }

    @Override
    public boolean isWritable() {
        return !blocked && channel.isActive();
    }

    @Override
    public boolean send(ByteBuffer frame) {
        int bytes = frame.remaining();
        boolean first = isQueueEmpty();
        long before = socketBytes.getAsLong();
        ChannelFuture written =
                channel.writeAndFlush(channel.alloc().directBuffer(bytes).writeBytes(frame));
        if (written.cause() != null) {
            return false;
        }
        if (first && socketBytes.getAsLong() - before >= bytes) {
            return true;
        }
        emptyAt = (first ? sentBytes() : emptyAt) + bytes;
        queuedFrames++;
        blocked = !isQueueEmpty();
        if (blocked) {
            awaitPacket.run();
        }
        return true;
    }

    /**
     * Tries one more frame after a packet has arrived. Netty has not sent anything since then, so the frames get the capacity that an
     * acknowledgement has freed before the streams do.
     */
    public void resume() {
        if (blocked && (isQueueEmpty() || queuedFrames < QUEUED_FRAMES_MAX)) {
            blocked = false;
            notifyWritable();
        } else if (blocked) {
            awaitPacket.run();
        }
    }

    private boolean isQueueEmpty() {
        if (queuedFrames > 0 && sentBytes() >= emptyAt) {
            queuedFrames = 0;
        }
        return queuedFrames == 0;
    }

    /** Passes a received frame to its flow, and releases it. */
    public void received(ByteBuf frame) {
        try {
            dispatch(frame.nioBuffer());
        } finally {
            frame.release();
        }
    }

    private long sentBytes() {
        QuicConnectionStats stats = channel.isActive() ? channel.collectStats().getNow() : null;
        return stats == null ? 0 : stats.sentBytes();
    }
}

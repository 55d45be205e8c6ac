package dev.starling.net.quic;

import dev.starling.net.loop.EventLoops;
import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.unix.SegmentedDatagramPacket;
import io.netty.handler.codec.quic.QuicChannel;

/**
 * Ends an endless loop in Netty and quiche while one connection is being closed by its application.
 *
 * <p>If the probe timeout for the client's last handshake packet expires during the close, quiche owes a probe that it
 * no longer sends. It returns a Handshake packet with only an ACK frame instead, on every call, and Netty calls it until
 * it returns nothing. The guard detects that and gives Netty buffers that are too small for any packet. The remote peer
 * then gets no CONNECTION_CLOSE, as if that packet had been lost. Confined to the socket's loop.
 */
final class CloseLoopGuard {
    /** A regular close sends at most two probes and one acknowledgement with a long header. */
    private static final int HANDSHAKE_PACKETS_MAX = 8;

    private final QuicChannel connection;
    private int handshakePackets;

    CloseLoopGuard(QuicChannel connection) {
        this.connection = connection;
    }

    /** Examines a datagram that is written during the close, and returns whether it may be sent. */
    boolean permits(DatagramPacket packet) {
        if (!PacketHeader.isLong(packet.content())) {
            return true;
        }
        handshakePackets += packet instanceof SegmentedDatagramPacket several
                ? Math.ceilDiv(packet.content().readableBytes(), several.segmentSize())
                : 1;
        if (handshakePackets <= HANDSHAKE_PACKETS_MAX) {
            return true;
        }
        connection.config().setAllocator(new TinyBuffers());
        return false;
    }

    /** Allocates buffers that can grow, but whose initial capacity is too small for a QUIC packet. */
    private static final class TinyBuffers extends AbstractByteBufAllocator {
        private static final int BYTES = 8;

        @Override
        protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
            return EventLoops.buffers().heapBuffer(initialCapacity, maxCapacity);
        }

        @Override
        protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
            return EventLoops.buffers().directBuffer(Math.min(BYTES, initialCapacity), maxCapacity);
        }

        @Override
        public boolean isDirectBufferPooled() {
            return true;
        }
    }
}

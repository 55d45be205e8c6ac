package dev.starling.net.quic;

import dev.starling.identity.Hashes;
import dev.starling.tables.TokenBucket;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.DatagramPacket;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Sends the stateless resets of one socket (RFC 9000 §10.3). A token depends on the peer's private key, the socket's
 * address and the connection id, so a restarted peer can compute it, and no other socket of that peer reveals it (§21.11).
 * This class needs no native code. Confined to the socket's loop.
 */
final class StatelessResets {
    static final int TOKEN_BYTES = 16;

    /** The size of the smallest stateless reset that another implementation may send. */
    static final int RECEIVED_BYTES_MIN = 21;

    /** The smallest valid packet with a local connection id: its header protection needs four bytes and a sample. */
    private static final int PACKET_BYTES_MIN = 1 + PacketDemultiplexer.ID_BYTES + 4 + TOKEN_BYTES;

    /** A reset is smaller than its cause, so it amplifies nothing, and too small to cause another one (§10.3.3). */
    private static final int RESET_BYTES = PACKET_BYTES_MIN - 1;

    /** The rate lets a restarted relay notify thousands of peers within seconds. */
    private static final int PER_SECOND = 2000;

    private static final int FIXED_BIT = 0x40;
    private static final byte[] LABEL = "starling quic stateless reset".getBytes(StandardCharsets.US_ASCII);

    private final QuicSocket socket;
    private final TokenBucket budget = TokenBucket.perSecond(PER_SECOND, PER_SECOND);
    private byte @Nullable [] key;

    StatelessResets(QuicSocket socket) {
        this.socket = socket;
    }

    /** Returns the token of a local connection id. */
    byte[] token(long id) {
        byte[] present = key;
        if (present == null) {
            InetSocketAddress bound = socket.channel.localAddress();
            present = Hashes.hmacSha256(
                    socket.transport.identity().seed().toArray(),
                    LABEL,
                    bytes(bound.getPort()),
                    bound.getAddress().getAddress());
            key = present;
        }
        return Arrays.copyOf(Hashes.hmacSha256(present, bytes(id)), TOKEN_BYTES);
    }

    private static byte[] bytes(long value) {
        return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }

    /** Returns the bytes that are the token if a packet is a stateless reset. */
    static byte[] trailer(ByteBuf packet) {
        return ByteBufUtil.getBytes(packet, packet.writerIndex() - TOKEN_BYTES, TOKEN_BYTES);
    }

    /** Responds to a packet with a short header that belongs to no connection of this socket. */
    void respond(ChannelHandlerContext context, ByteBuf packet, InetSocketAddress sender) {
        if (packet.readableBytes() < PACKET_BYTES_MIN || !budget.take(1, socket.loop.nowNs())) {
            return;
        }
        byte[] header = new byte[RESET_BYTES - TOKEN_BYTES];
        socket.loop.random().nextBytes(header);
        header[0] = (byte) (FIXED_BIT | (header[0] & (FIXED_BIT - 1)));
        ByteBuf out = context.alloc().directBuffer(RESET_BYTES);
        out.writeBytes(header).writeBytes(token(packet.getLong(packet.readerIndex() + 1)));
        socket.transport.resetSent();
        context.writeAndFlush(new DatagramPacket(out, sender));
    }
}

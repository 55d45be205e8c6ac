package dev.starling.net.quic;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DatagramPacket;
import io.netty.util.collection.LongObjectHashMap;
import io.netty.util.collection.LongObjectMap;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The first inbound handler of a UDP socket. Netty has separate codecs for accepted and dialed connections, and each
 * consumes every packet that it receives, so this handler routes packets by connection id. All local ids have
 * {@link #ID_BYTES} bytes.
 */
final class PacketDemultiplexer extends ChannelInboundHandlerAdapter {
    /** The length that quinn uses too. It is enough for one socket, and a shorter id leaves more room for data. */
    static final int ID_BYTES = 8;

    /**
     * A client pads its Initial packet to this size, and a server does not respond to smaller ones (RFC 9000 §14.1).
     */
    private static final int INITIAL_BYTES_MIN = 1200;

    private static final int LONG_HEADER = 0x80;
    private static final int LONG_TYPE = 0x30;
    private static final int SHORT_ID_AT = 1;
    private static final int LONG_ID_LENGTH_AT = 5;
    private static final int LONG_ID_AT = 6;

    /** RFC 9000 §10.3: a stateless reset looks like a packet of a connection, and ends with a token. */
    private static final int RESET_BYTES_MIN = 21;

    private static final int TOKEN_BYTES = 16;
    private static final int SHORT_HEADER = 0x40;

    private final QuicSocket socket;
    private final RetryTokens tokens;
    /** The local connection ids of dialed connections. */
    private final LongObjectMap<Boolean> dialed = new LongObjectHashMap<>();
    /** The local ids of established dialed connections, by remote address. */
    private final Map<InetSocketAddress, Set<Long>> established = new HashMap<>();
    /** The server codec, if the socket listens. The client codec follows it in the pipeline. */
    private @Nullable ChannelHandlerContext accepting;

    PacketDemultiplexer(QuicSocket socket, RetryTokens tokens) {
        this.socket = socket;
        this.tokens = tokens;
    }

    void accepting(ChannelHandlerContext codec) {
        accepting = codec;
    }

    /** Allocates the id for a new dialed connection. */
    long newId() {
        while (true) {
            long id = socket.loop.random().nextLong();
            if (dialed.putIfAbsent(id, Boolean.TRUE) == null) {
                return id;
            }
        }
    }

    /** Records that a dialed connection is established. */
    void markEstablished(long id, InetSocketAddress to) {
        established.computeIfAbsent(to, first -> new HashSet<>()).add(id);
    }

    void forget(long id, InetSocketAddress to) {
        dialed.remove(id);
        established.computeIfPresent(to, (same, ids) -> ids.remove(id) && ids.isEmpty() ? null : ids);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        DatagramPacket packet = (DatagramPacket) message;
        ByteBuf in = packet.content();
        ChannelHandlerContext listener = accepting;
        socket.received(in.readableBytes());
        ChannelHandlerContext beforeDialing = listener == null ? context : listener;
        if (isForDialedConnection(in)) {
            beforeDialing.fireChannelRead(packet);
            return;
        }
        offerAsReset(beforeDialing, packet);
        if (listener == null || isUndersizedInitial(in)) {
            packet.release();
        } else if (!retryUnknownToken(context, packet)) {
            context.fireChannelRead(packet);
        }
    }

    /**
     * Offers a packet's trailing token to the connections dialed to its sender. After a restart, go-libp2p and
     * rust-libp2p send a stateless reset with a random connection id, which Netty would drop. quiche knows the valid
     * tokens.
     */
    private void offerAsReset(ChannelHandlerContext beforeDialing, DatagramPacket packet) {
        ByteBuf in = packet.content();
        if (established.isEmpty()
                || in.readableBytes() < RESET_BYTES_MIN
                || (in.getByte(in.readerIndex()) & LONG_HEADER) != 0) {
            return;
        }
        for (long id : List.copyOf(established.getOrDefault(packet.sender(), Set.of()))) {
            ByteBuf shown = beforeDialing.alloc().directBuffer(1 + ID_BYTES + 2 * TOKEN_BYTES);
            shown.writeByte(SHORT_HEADER).writeLong(id).writeZero(TOKEN_BYTES);
            shown.writeBytes(in, in.writerIndex() - TOKEN_BYTES, TOKEN_BYTES);
            beforeDialing.fireChannelRead(new DatagramPacket(shown, packet.recipient(), packet.sender()));
        }
    }

    private boolean isForDialedConnection(ByteBuf in) {
        int at = in.readerIndex();
        int length = in.readableBytes();
        if (length < LONG_ID_AT + ID_BYTES) {
            return false;
        }
        if ((in.getByte(at) & LONG_HEADER) == 0) {
            return dialed.containsKey(in.getLong(at + SHORT_ID_AT));
        }
        return in.getByte(at + LONG_ID_LENGTH_AT) == ID_BYTES && dialed.containsKey(in.getLong(at + LONG_ID_AT));
    }

    /**
     * Tests for an undersized Initial packet or an undersized packet of another version, whose response would amplify
     * traffic (RFC 9000 §14.1 and §5.2.2).
     */
    private static boolean isUndersizedInitial(ByteBuf in) {
        int at = in.readerIndex();
        int length = in.readableBytes();
        if (length == 0 || length >= INITIAL_BYTES_MIN || (in.getByte(at) & LONG_HEADER) == 0) {
            return false;
        }
        return length < LONG_ID_AT || in.getInt(at + 1) != InitialPacket.VERSION_1 || (in.getByte(at) & LONG_TYPE) == 0;
    }

    /**
     * Responds to an unknown token with a Retry, which makes the client discard it (RFC 9000 §8.1.3). Netty would drop
     * the packet. quinn caches tokens by server name, and rust-libp2p uses the same name for all peers, so a client may
     * present another server's token.
     */
    private boolean retryUnknownToken(ChannelHandlerContext context, DatagramPacket packet) {
        ByteBuf in = packet.content();
        InitialPacket first = InitialPacket.of(in);
        if (first == null
                || !first.token().isReadable()
                || tokens.isValid(first.token(), packet.sender(), socket.loop.nowNs())) {
            return false;
        }
        byte[] id = new byte[ID_BYTES];
        socket.loop.random().nextBytes(id);
        ByteBuf out = context.alloc().directBuffer();
        tokens.retry(out, first, id, packet.sender(), socket.loop.nowNs());
        context.writeAndFlush(new DatagramPacket(out, packet.sender()));
        packet.release();
        return true;
    }

    /** Delivers a burst of packets first, so that the responses are also sent as one batch. */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        socket.answering(true);
        socket.endOfBurst();
        context.fireChannelReadComplete();
        ChannelHandlerContext listener = accepting;
        if (listener != null) {
            listener.fireChannelReadComplete();
        }
        socket.answering(false);
    }

    /** Reports an error of the UDP socket, such as an unreachable port, which belongs to no connection. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        socket.failed(cause);
    }

    /** Builds the socket's pipeline, with this handler before the codecs. */
    void install(ChannelHandler dialing, @Nullable ChannelHandler listening) {
        socket.channel.pipeline().addLast(socket.sender, this);
        if (listening != null) {
            socket.channel.pipeline().addLast(listening);
            accepting(socket.channel.pipeline().context(listening));
        }
        socket.channel.pipeline().addLast(dialing);
    }
}

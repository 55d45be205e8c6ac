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
 * The first handler of a UDP socket. Netty has one codec for connections that are accepted and another for those that are dialed, and
 * each keeps what it is given; on one socket the connection id tells whose a packet is. All ids of ours have {@link #ID_BYTES}.
 */
final class PacketSorter extends ChannelInboundHandlerAdapter {
    /** As quinn's: 2⁶⁴ are enough for one socket, and each byte less is one more of data in each packet. */
    static final int ID_BYTES = 8;

    /** RFC 9000 §14.1: whoever begins shows that the path takes so much, and is not answered otherwise. */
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
    /** The ids by which those whom we dial call us. */
    private final LongObjectMap<Boolean> dialed = new LongObjectHashMap<>();
    /** The same of those that have come about, by where they lead. */
    private final Map<InetSocketAddress, Set<Long>> standing = new HashMap<>();
    /** Netty's for connections that are accepted, if the socket listens; what goes on from it comes to the one for dialing. */
    private @Nullable ChannelHandlerContext accepting;

    PacketSorter(QuicSocket socket, RetryTokens tokens) {
        this.socket = socket;
        this.tokens = tokens;
    }

    void accepting(ChannelHandlerContext codec) {
        accepting = codec;
    }

    /** A new id for a connection that is about to be dialed. */
    long newId() {
        while (true) {
            long id = socket.loop.random().nextLong();
            if (dialed.putIfAbsent(id, Boolean.TRUE) == null) {
                return id;
            }
        }
    }

    /** A connection that was dialed has come about. */
    void stands(long id, InetSocketAddress to) {
        standing.computeIfAbsent(to, first -> new HashSet<>()).add(id);
    }

    void forget(long id, InetSocketAddress to) {
        dialed.remove(id);
        standing.computeIfPresent(to, (same, ids) -> ids.remove(id) && ids.isEmpty() ? null : ids);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        DatagramPacket packet = (DatagramPacket) message;
        ByteBuf in = packet.content();
        ChannelHandlerContext listener = accepting;
        socket.received(in.readableBytes());
        ChannelHandlerContext beforeDialing = listener == null ? context : listener;
        if (isOfDialed(in)) {
            beforeDialing.fireChannelRead(packet);
            return;
        }
        offerAsReset(beforeDialing, packet);
        if (listener == null || isTooSmallToBegin(in)) {
            packet.release();
        } else if (!sentAway(context, packet)) {
            context.fireChannelRead(packet);
        }
    }

    /**
     * go-libp2p and rust-libp2p say after a restart that a connection is gone, in a packet with an id of chance, which Netty would give to
     * nobody. Its end is shown to the connections that we have dialed there; the library knows their tokens.
     */
    private void offerAsReset(ChannelHandlerContext beforeDialing, DatagramPacket packet) {
        ByteBuf in = packet.content();
        if (standing.isEmpty()
                || in.readableBytes() < RESET_BYTES_MIN
                || (in.getByte(in.readerIndex()) & LONG_HEADER) != 0) {
            return;
        }
        for (long id : List.copyOf(standing.getOrDefault(packet.sender(), Set.of()))) {
            ByteBuf shown = beforeDialing.alloc().directBuffer(1 + ID_BYTES + 2 * TOKEN_BYTES);
            shown.writeByte(SHORT_HEADER).writeLong(id).writeZero(TOKEN_BYTES);
            shown.writeBytes(in, in.writerIndex() - TOKEN_BYTES, TOKEN_BYTES);
            beforeDialing.fireChannelRead(new DatagramPacket(shown, packet.recipient(), packet.sender()));
        }
    }

    private boolean isOfDialed(ByteBuf in) {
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

    /** RFC 9000 §14.1 and §5.2.2: an Initial packet, or one of another version, whose answer would be longer than itself. */
    private static boolean isTooSmallToBegin(ByteBuf in) {
        int at = in.readerIndex();
        int length = in.readableBytes();
        if (length == 0 || length >= INITIAL_BYTES_MIN || (in.getByte(at) & LONG_HEADER) == 0) {
            return false;
        }
        return length < LONG_ID_AT || in.getInt(at + 1) != InitialPacket.VERSION_1 || (in.getByte(at) & LONG_TYPE) == 0;
    }

    /**
     * A client may bring a token that another server has given it: quinn keeps them by the server's name, which rust-libp2p says is
     * the same for all. Netty drops such packets. A Retry tells the client to forget it (RFC 9000 §8.1.3).
     */
    private boolean sentAway(ChannelHandlerContext context, DatagramPacket packet) {
        ByteBuf in = packet.content();
        InitialPacket first = InitialPacket.of(in);
        if (first == null
                || !first.token().isReadable()
                || tokens.holds(first.token(), packet.sender(), socket.loop.nowNs())) {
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

    /** What came at once is handed on first, so that the answers to it leave at once, too. */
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

    /** Of the UDP socket, such as an unreachable port: no connection's. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        socket.failed(cause);
    }

    /** Puts the sorter before its codecs. */
    void lead(ChannelHandler dialing, @Nullable ChannelHandler listening) {
        socket.channel.pipeline().addLast(socket.sender, this);
        if (listening != null) {
            socket.channel.pipeline().addLast(listening);
            accepting(socket.channel.pipeline().context(listening));
        }
        socket.channel.pipeline().addLast(dialing);
    }
}

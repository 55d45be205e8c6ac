package dev.starling.net.quic;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DatagramPacket;
import io.netty.util.collection.LongObjectHashMap;
import io.netty.util.collection.LongObjectMap;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The first inbound handler of a UDP socket. Netty has separate codecs for accepted and dialed connections, and each
 * consumes every packet that it receives, so this handler routes packets by connection id. All local ids have
 * {@link #ID_BYTES} bytes. The codecs may be installed only when the first client arrives.
 */
final class PacketDemultiplexer extends ChannelInboundHandlerAdapter {
    /** The length that quinn uses too. It is enough for one socket, and a shorter id leaves more room for data. */
    static final int ID_BYTES = 8;

    /** The value of {@link #currentId} for a packet whose destination connection id cannot be a local one. */
    static final long NO_ID = 0;

    /**
     * A client pads its Initial packet to this size, and a server does not respond to smaller ones (RFC 9000 §14.1).
     */
    private static final int INITIAL_BYTES_MIN = 1200;

    /** The number of Initial packets that are kept while the native library is loading. Clients repeat the others. */
    private static final int EARLY_PACKETS_MAX = 64;

    private static final int SHORT_HEADER = 0x40;

    private final QuicSocket socket;
    /** The local connection ids of dialed connections. */
    private final LongObjectMap<Boolean> dialed = new LongObjectHashMap<>();

    private final ArrayDeque<DatagramPacket> early = new ArrayDeque<>(0);
    /** The server codec, if it is installed. The client codec follows it in the pipeline. */
    private @Nullable ChannelHandlerContext accepting;

    private @Nullable RetryTokens tokens;
    private long currentId;

    PacketDemultiplexer(QuicSocket socket) {
        this.socket = socket;
    }

    /** Appends the server codec to the pipeline. {@link #installClient} must follow. */
    void installServer(ChannelHandler codec, RetryTokens retryTokens) {
        socket.channel.pipeline().addLast(codec);
        accepting = socket.channel.pipeline().context(codec);
        tokens = retryTokens;
    }

    /** Appends the client codec to the pipeline, and delivers the packets that have waited for the codecs. */
    void installClient(ChannelHandler codec) {
        socket.channel.pipeline().addLast(codec);
        if (!early.isEmpty()) {
            ChannelHandlerContext context = context();
            for (DatagramPacket next = early.poll(); next != null; next = early.poll()) {
                route(context, next);
            }
            channelReadComplete(context);
        }
    }

    private ChannelHandlerContext context() {
        return socket.channel.pipeline().context(this);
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

    void forget(long id) {
        dialed.remove(id);
    }

    /**
     * Returns the destination connection id of the packet that the server codec is processing, or {@link #NO_ID}. The
     * packet's sender may be given the stateless reset token of this id, so it is never the id of an earlier packet.
     */
    long currentId() {
        return currentId;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        DatagramPacket packet = (DatagramPacket) message;
        socket.transport.counts().bytesIn.add(packet.content().readableBytes());
        if (packet.sender().getPort() == 0) {
            // The kernel would refuse the response with the same error with which it refuses segmentation offload.
            packet.release();
            return;
        }
        if (!socket.hasLinkWith(packet.sender())) {
            socket.guard.received(packet.sender(), packet.content().readableBytes());
        }
        route(context, packet);
    }

    private void route(ChannelHandlerContext context, DatagramPacket packet) {
        ByteBuf in = packet.content();
        socket.beginBurst();
        currentId = NO_ID;
        if (PacketHeader.hasLocalId(in)) {
            currentId = PacketHeader.destinationId(in);
            if (dialed.containsKey(currentId)) {
                beforeClient(context).fireChannelRead(packet);
                return;
            }
        }
        if (PacketHeader.isLong(in)) {
            routeHandshake(context, packet);
        } else {
            routeShort(context, packet);
        }
    }

    private ChannelHandlerContext beforeClient(ChannelHandlerContext context) {
        ChannelHandlerContext server = accepting;
        return server == null ? context : server;
    }

    private void routeHandshake(ChannelHandlerContext context, DatagramPacket packet) {
        ByteBuf in = packet.content();
        boolean opens = PacketHeader.opensConnection(in);
        RetryTokens retryTokens = tokens;
        if (opens && in.readableBytes() < INITIAL_BYTES_MIN) {
            // A response would amplify traffic (RFC 9000 §14.1 and §5.2.2).
            packet.release();
        } else if (retryTokens != null) {
            if (!retryUnknownToken(context, packet, retryTokens)) {
                deliverHandshake(context, packet);
            }
        } else if (opens && socket.isAccepting() && early.size() < EARLY_PACKETS_MAX) {
            // The packet is a slice of a much larger buffer.
            early.add(packet.copy());
            packet.release();
            socket.loadCodecs();
        } else {
            packet.release();
        }
    }

    /**
     * Delivers a client's handshake packets, and lets the server codec send before the next packet. quiche completes the
     * handshake only when it sends, and until then discards the client's first data, which often shares the datagram.
     */
    private void deliverHandshake(ChannelHandlerContext context, DatagramPacket packet) {
        ByteBuf in = packet.content();
        int handshakeBytes = PacketHeader.handshakeBytes(in);
        int rest = in.readableBytes() - handshakeBytes;
        DatagramPacket data = null;
        // Padding behind an Initial packet has no local connection id.
        ByteBuf tail = in.slice(in.readerIndex() + handshakeBytes, rest);
        if (PacketHeader.hasLocalId(in)
                && PacketHeader.hasLocalId(tail)
                && PacketHeader.destinationId(tail) == currentId) {
            data = packet.replace(tail.retain());
            in.writerIndex(in.writerIndex() - rest);
        }
        context.fireChannelRead(packet);
        context.fireChannelReadComplete();
        if (data != null) {
            context.fireChannelRead(data);
        }
    }

    private void routeShort(ChannelHandlerContext context, DatagramPacket packet) {
        ByteBuf in = packet.content();
        if (accepting != null) {
            // The codec consumes a packet's bytes if it knows the connection id, even if they cannot be decrypted.
            int before = in.readerIndex();
            context.fireChannelRead(socket.aliases.inbound(packet.retain()));
            if (in.readerIndex() != before || !in.isDirect()) {
                packet.release();
                return;
            }
        }
        if (in.readableBytes() >= StatelessResets.RECEIVED_BYTES_MIN && !isReset(context, packet) && socket.listens()) {
            socket.resets.respond(context, in, packet.sender());
        }
        packet.release();
    }

    /**
     * Offers the end of a packet with an unknown connection id, as a stateless reset token, to the connections with its
     * sender. quiche knows the token of a dialed connection if the server has sent one as a transport parameter.
     */
    private boolean isReset(ChannelHandlerContext context, DatagramPacket packet) {
        boolean reset = false;
        for (QuicLink link : socket.linksWith(packet.sender())) {
            byte[] token = StatelessResets.trailer(packet.content());
            if (link.resetIfToken(token)) {
                reset = true;
            } else if (link.isDialed()) {
                inject(context, link.localId(), packet.sender(), token);
            }
        }
        return reset;
    }

    /**
     * Makes Netty examine a dialed connection. Netty notices the end of the handshake only when a packet arrives, which
     * would cost a round trip. It must not be called within a burst.
     */
    void poll(long id, InetSocketAddress remote) {
        byte[] noToken = new byte[StatelessResets.TOKEN_BYTES];
        socket.loop.random().nextBytes(noToken);
        ChannelHandlerContext context = context();
        socket.beginBurst();
        inject(context, id, remote, noToken);
        channelReadComplete(context);
    }

    /** Delivers a packet that cannot be decrypted to a dialed connection. */
    private void inject(ChannelHandlerContext context, long id, InetSocketAddress sender, byte[] trailer) {
        ByteBuf packet = context.alloc().directBuffer(1 + ID_BYTES + 2 * StatelessResets.TOKEN_BYTES);
        packet.writeByte(SHORT_HEADER)
                .writeLong(id)
                .writeZero(StatelessResets.TOKEN_BYTES)
                .writeBytes(trailer);
        beforeClient(context).fireChannelRead(new DatagramPacket(packet, socket.channel.localAddress(), sender));
    }

    /**
     * Responds to an unknown token with a Retry, which makes the client discard it (RFC 9000 §8.1.3). Netty would drop
     * the packet. quinn caches tokens by server name, and rust-libp2p uses the same name for all peers, so a client may
     * present another server's token.
     */
    private boolean retryUnknownToken(ChannelHandlerContext context, DatagramPacket packet, RetryTokens retryTokens) {
        InitialPacket first = InitialPacket.of(packet.content());
        if (first == null
                || !first.token().isReadable()
                || retryTokens.isValid(first.token(), packet.sender(), socket.loop.nowNs())) {
            return false;
        }
        byte[] id = new byte[ID_BYTES];
        socket.loop.random().nextBytes(id);
        ByteBuf out = context.alloc().directBuffer();
        retryTokens.retry(out, first, id, packet.sender(), socket.loop.nowNs());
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
        ChannelHandlerContext server = accepting;
        if (server != null) {
            server.fireChannelReadComplete();
        }
        socket.answering(false);
    }

    /** Reports an error of the UDP socket, such as an unreachable port, which belongs to no connection. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        socket.failed(cause);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        early.forEach(DatagramPacket::release);
        early.clear();
    }
}

package dev.starling.net.quic;

import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.net.loop.DriverLoop;
import dev.starling.net.loop.EventLoops;
import dev.starling.net.tcp.LinkFault;
import dev.starling.peer.link.LinkAcceptor;
import dev.starling.secure.Secured;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.socket.DatagramChannel;
import io.netty.handler.codec.quic.EpollQuicUtils;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicChannelOption;
import io.netty.handler.codec.quic.QuicClientCodecBuilder;
import io.netty.handler.codec.quic.QuicCodecBuilder;
import io.netty.handler.codec.quic.QuicConnectionAddress;
import io.netty.handler.codec.quic.QuicServerCodecBuilder;
import io.netty.handler.codec.quic.SegmentedDatagramPacketAllocator;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One UDP socket with its accepted and dialed QUIC connections. Confined to its event loop, unless a method states
 * otherwise.
 */
final class QuicSocket {
    /** The read buffers of streams, which stay small for streams with little data. */
    static final RecvByteBufAllocator READ_BUFFERS = new AdaptiveRecvByteBufAllocator(512, 2048, 64 << 10);

    /**
     * The UDP payload that every IPv6 path carries: 1280 bytes minus the IPv6 and UDP headers (RFC 8200 §5). quiche can
     * discover a larger MTU, but then occasionally loses a FIN.
     */
    static final int PACKET_BYTES = 1232;

    /** The UDP payload of a 1500-byte Ethernet frame. */
    private static final int RECEIVED_BYTES_MAX = 1452;

    /** The size of one buffer for UDP segmentation or receive offload. */
    private static final int BURST_BYTES = 64 << 10;

    private static final int SEGMENTS_MAX = 53;
    private static final int SOCKET_BUFFER_BYTES = 4 << 20;
    private static final int REFUSED = 2;

    final QuicTransport transport;
    final DriverLoop loop;
    final DatagramChannel channel;
    private final RetryTokens tokens;
    private final PacketDemultiplexer demultiplexer;
    final PacketSender sender;
    private final HandshakeLimiter handshakeLimiter;
    private final @Nullable LinkAcceptor acceptor;
    private final SegmentedDatagramPacketAllocator segments;
    private final Set<QuicLink> links = new LinkedHashSet<>();
    private final ArrayDeque<QuicStream> pendingReads = new ArrayDeque<>();
    private final ArrayDeque<QuicLink> pendingNotifications = new ArrayDeque<>();
    /** The links that are blocked by congestion or flow control. */
    private final Set<QuicLink> blocked = new LinkedHashSet<>();

    private final List<Runnable> deferred = new ArrayList<>();

    private int bursts;
    private boolean inBurst;
    private long sentBefore;
    private boolean answering;
    private boolean flushScheduled;
    private volatile boolean accepting;
    private volatile boolean closesWithLast;

    /**
     * Wraps an unbound channel.
     *
     * @param acceptor receives inbound connections; null for a socket that only dials
     */
    QuicSocket(QuicTransport transport, DriverLoop loop, DatagramChannel channel, @Nullable LinkAcceptor acceptor) {
        this.transport = transport;
        this.loop = loop;
        this.channel = channel;
        this.acceptor = acceptor;
        tokens = new RetryTokens(loop.random());
        demultiplexer = new PacketDemultiplexer(this, tokens);
        sender = new PacketSender(this);
        handshakeLimiter = new HandshakeLimiter(transport.options(), tokens, loop::nowNs);
        accepting = acceptor != null;
        channel.config().setAllocator(EventLoops.buffers());
        channel.config().setOption(ChannelOption.SO_RCVBUF, SOCKET_BUFFER_BYTES);
        channel.config().setOption(ChannelOption.SO_SNDBUF, SOCKET_BUFFER_BYTES);
        channel.config().setRecvByteBufAllocator(new FixedRecvByteBufAllocator(BURST_BYTES).maxMessagesPerRead(16));
        if (channel instanceof EpollDatagramChannel) {
            channel.config().setOption(EpollChannelOption.UDP_GRO, true);
            segments = EpollQuicUtils.newSegmentedAllocator(SEGMENTS_MAX);
        } else {
            segments = SegmentedDatagramPacketAllocator.NONE;
        }
    }

    /** Binds the socket and blocks, so it must not be called on an event loop. Returns the failure, or null. */
    @Nullable
    Throwable bind(InetSocketAddress at) {
        ChannelFuture registered = loop.io().register(channel).awaitUninterruptibly();
        if (!registered.isSuccess()) {
            return registered.cause();
        }
        Future<?> ready = loop.io().submit(this::addCodecs).awaitUninterruptibly();
        if (!ready.isSuccess()) {
            return ready.cause();
        }
        return channel.bind(at).awaitUninterruptibly().cause();
    }

    private void addCodecs() {
        QuicTls tls = transport.tls();
        ChannelHandler dialing = limited(new QuicClientCodecBuilder())
                .sslEngineProvider(to -> tls.clientEngine(to.alloc()))
                .build();
        ChannelHandler listening = acceptor == null
                ? null
                : limited(new QuicServerCodecBuilder())
                        .sslEngineProvider(from -> tls.serverEngine(from.alloc(), loop.random()))
                        .tokenHandler(handshakeLimiter)
                        .handler(new ChannelInitializer<QuicChannel>() {
                            @Override
                            protected void initChannel(QuicChannel from) {
                                prepare(from);
                                from.pipeline().addLast(new InboundHandshake(acceptor));
                            }
                        })
                        .build();
        demultiplexer.install(dialing, listening);
    }

    private <B extends QuicCodecBuilder<B>> B limited(B codec) {
        QuicOptions options = transport.options();
        return codec.localConnectionIdLength(PacketDemultiplexer.ID_BYTES)
                .maxIdleTimeout(options.idle().toMillis(), TimeUnit.MILLISECONDS)
                .initialMaxData(options.connectionBytes())
                .initialMaxStreamDataBidirectionalLocal(options.streamBytes())
                .initialMaxStreamDataBidirectionalRemote(options.streamBytes())
                .initialMaxStreamsBidirectional(options.inboundStreams())
                .initialMaxStreamsUnidirectional(FinNotices.STREAMS)
                .initialMaxStreamDataUnidirectional(FinNotices.WINDOW_BYTES)
                .maxRecvUdpPayloadSize(RECEIVED_BYTES_MAX)
                .maxSendUdpPayloadSize(PACKET_BYTES)
                .activeMigration(false);
    }

    private void prepare(QuicChannel connection) {
        connection.config().setAllocator(EventLoops.buffers());
        connection.config().setOption(QuicChannelOption.SEGMENTED_DATAGRAM_PACKET_ALLOCATOR, segments);
    }

    // ---- outbound connections

    void dial(QuicDialAttempt dialing, InetSocketAddress to) {
        long id = demultiplexer.newId();
        Future<QuicChannel> connecting = QuicChannel.newBootstrap(channel)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int)
                        transport.options().handshake().toMillis())
                .handler(new ChannelInitializer<QuicChannel>() {
                    @Override
                    protected void initChannel(QuicChannel connection) {
                        prepare(connection);
                        connection.closeFuture().addListener(closed -> {
                            demultiplexer.forget(id, to);
                            transport.tls().forget(connection.sslEngine());
                            closeIfUnused();
                        });
                        connection.pipeline().addLast(new OutboundHandshake(dialing, to, id));
                        dialing.setChannel(connection);
                    }
                })
                .localConnectionAddress(new QuicConnectionAddress(ByteBuffer.allocate(PacketDemultiplexer.ID_BYTES)
                        .putLong(id)
                        .flip()))
                .remoteAddress(to)
                .connect();
        connecting.addListener(done -> {
            if (!done.isSuccess()) {
                dialing.failed(LinkFault.of(done.cause()), LinkFault.explain(done.cause()));
            }
        });
    }

    /** The handler of an outbound connection during its handshake. */
    private final class OutboundHandshake extends ChannelInboundHandlerAdapter {
        private final QuicDialAttempt dialing;
        private final InetSocketAddress to;
        private final long id;

        OutboundHandshake(QuicDialAttempt dialing, InetSocketAddress to, long id) {
            this.id = id;
            this.dialing = dialing;
            this.to = to;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            QuicChannel connection = (QuicChannel) context.channel();
            Optional<Secured> remote = transport.tls().authenticatedPeer(connection.sslEngine());
            if (remote.isEmpty()) {
                dialing.failed(LinkFault.TLS, "the remote peer presented no certificate");
                close(connection, Unpooled.EMPTY_BUFFER);
            } else if (dialing.connected()) {
                transport.counts().dialed.increment();
                demultiplexer.markEstablished(id, to);
                established(context, connection, remote.get(), to).begin(dialing.acceptor(), true);
            } else {
                close(connection, Unpooled.EMPTY_BUFFER);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            dialing.failed(LinkFault.of(cause), LinkFault.explain(cause));
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            dialing.failed(LinkFault.RESET, "the other side closed the connection during the handshake");
        }
    }

    /**
     * Closes a connection after the responses to the current burst have been sent. Without the final handshake flight,
     * the remote peer could not decrypt CONNECTION_CLOSE and would wait for its idle timeout.
     */
    void close(QuicChannel connection, ByteBuf reason) {
        if (inBurst) {
            loop.io().execute(() -> connection.close(true, 0, reason));
        } else {
            connection.close(true, 0, reason);
        }
    }

    private QuicLink established(
            ChannelHandlerContext context, QuicChannel connection, Secured remote, InetSocketAddress at) {
        QuicLink link = new QuicLink(this, connection, remote, at);
        links.add(link);
        context.pipeline().replace(context.handler(), null, link);
        return link;
    }

    // ---- inbound connections

    /** The handler of an inbound connection during its handshake. */
    private final class InboundHandshake extends ChannelInboundHandlerAdapter {
        private final LinkAcceptor served;
        private @Nullable IpAddress counted;
        private @Nullable InetSocketAddress from;
        private @Nullable Future<?> end;

        InboundHandshake(LinkAcceptor served) {
            this.served = served;
        }

        @Override
        public void channelRegistered(ChannelHandlerContext context) {
            QuicChannel connection = (QuicChannel) context.channel();
            if (!(connection.remoteSocketAddress() instanceof InetSocketAddress address)) {
                connection.close();
                return;
            }
            from = address;
            connection.closeFuture().addListener(closed -> closed(connection));
            IpAddress ip = IpAddress.of(address.getAddress().getAddress());
            if (!accepting || !handshakeLimiter.tryAdmit(ip)) {
                transport.refused();
                connection.close(false, REFUSED, Unpooled.EMPTY_BUFFER);
                return;
            }
            counted = ip;
            long ms = transport.options().handshake().toMillis();
            end = loop.io().schedule(() -> connection.close(false, 0, text("too slow")), ms, TimeUnit.MILLISECONDS);
        }

        private static ByteBuf text(String reason) {
            return Unpooled.copiedBuffer(reason, StandardCharsets.US_ASCII);
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            QuicChannel connection = (QuicChannel) context.channel();
            InetSocketAddress at = from;
            endHandshake();
            Optional<Secured> remote = transport.tls().authenticatedPeer(connection.sslEngine());
            if (remote.isEmpty() || at == null) {
                connection.close(true, 0, text("no certificate"));
                return;
            }
            transport.counts().accepted.increment();
            established(context, connection, remote.get(), at).begin(served, false);
        }

        private void endHandshake() {
            IpAddress ip = counted;
            if (ip != null) {
                handshakeLimiter.release(ip);
                counted = null;
            }
            Future<?> timer = end;
            if (timer != null) {
                timer.cancel(false);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            // The handshake has failed, which closes the connection.
        }

        /** Cleans up after the channel. A channel that never became active fires no inactive event. */
        private void closed(QuicChannel connection) {
            transport.tls().forget(connection.sslEngine());
            if (counted != null) {
                transport.refused();
            }
            endHandshake();
        }
    }

    // ---- input

    void received(int bytes) {
        inBurst = true;
        sentBefore = sender.bytes();
        transport.counts().bytesIn.add(bytes);
    }

    /** Returns the bytes sent on all connections since the last packet arrived. */
    long sentSinceReceived() {
        return sender.bytes() - sentBefore;
    }

    void requestRead(QuicStream stream) {
        pendingReads.add(stream);
        if (!inBurst) {
            scheduleEndOfBurst();
        }
    }

    int bursts() {
        return bursts;
    }

    void afterBurst(Runnable sending) {
        deferred.add(sending);
        if (deferred.size() == 1) {
            loop.io().execute(() -> {
                List<Runnable> all = List.copyOf(deferred);
                deferred.clear();
                sender.batch(() -> all.forEach(Runnable::run));
            });
        }
    }

    /** Marks the start or end of the phase whose output is flushed together with the responses to a burst. */
    void answering(boolean begins) {
        answering = begins;
    }

    boolean isAnswering() {
        return answering;
    }

    /** Registers a link to be resumed when a packet arrives. */
    void markBlocked(QuicLink link) {
        blocked.add(link);
    }

    void scheduleNotification(QuicLink link) {
        pendingNotifications.add(link);
        if (!inBurst) {
            scheduleEndOfBurst();
        }
    }

    private void scheduleEndOfBurst() {
        if (!flushScheduled) {
            flushScheduled = true;
            loop.io().execute(this::endOfBurst);
        }
    }

    /** Ends a burst of input: reads the streams that have data, and notifies the links' handlers. */
    void endOfBurst() {
        flushScheduled = false;
        for (QuicStream next = pendingReads.poll(); next != null; next = pendingReads.poll()) {
            next.continueReading();
        }
        if (inBurst) {
            inBurst = false;
            bursts++;
            resumeBlocked();
        }
        for (int left = pendingNotifications.size(); left > 0; left--) {
            pendingNotifications.remove().notifyHandler();
        }
    }

    private void resumeBlocked() {
        if (!blocked.isEmpty()) {
            List<QuicLink> again = List.copyOf(blocked);
            blocked.clear();
            again.forEach(QuicLink::resumeSending);
        }
    }

    void failed(Throwable cause) {
        if (!(cause instanceof IOException)) {
            transport.failed("error on the QUIC socket at " + channel.localAddress(), cause);
        }
    }

    // ---- addresses (thread-safe)

    /**
     * Tests whether this socket should be used to dial an address, so that the remote peer observes the listening port.
     */
    boolean reaches(QuicAddress to) {
        InetSocketAddress bound = channel.localAddress();
        if (acceptor == null || !accepting || bound == null) {
            return false;
        }
        QuicAddress own = QuicAddress.of(bound);
        return own.family() == to.family()
                && (own.ip().isAny() || SourceRoutes.OF_THIS_MACHINE.canReach(bound.getAddress(), to.socket()));
    }

    /** Returns the local address of a connection. For a wildcard socket, it is the source address of the route. */
    Multiaddr localAddress(InetSocketAddress remote) {
        InetSocketAddress bound = channel.localAddress();
        if (!bound.getAddress().isAnyLocalAddress()) {
            return QuicAddress.of(bound).multiaddr();
        }
        InetAddress own = SourceRoutes.OF_THIS_MACHINE.source().apply(remote).orElse(bound.getAddress());
        return QuicAddress.of(new InetSocketAddress(own, bound.getPort())).multiaddr();
    }

    // ---- closing

    void remove(QuicLink link) {
        links.remove(link);
        sender.forget(link.remote());
        blocked.remove(link);
        closeIfUnused();
    }

    /** Stops accepting. The socket stays open for its existing connections. */
    void stopAccepting() {
        accepting = false;
        closeIfUnused();
    }

    /** Makes this a single-use dialing socket, which closes with its connection. */
    void closesWithLast() {
        closesWithLast = true;
    }

    void closeIfUnused() {
        if ((acceptor != null || closesWithLast) && !accepting && links.isEmpty()) {
            transport.forget(this);
            channel.close();
        }
    }

    void abortAll() {
        accepting = false;
        Set.copyOf(links).forEach(QuicLink::abort);
    }
}

package dev.starling.net.quic;

import dev.starling.encoding.Multiaddr;
import dev.starling.net.loop.DriverLoop;
import dev.starling.net.loop.EventLoops;
import dev.starling.net.quic.datagram.ExtensionWatch;
import dev.starling.net.tcp.LinkFault;
import dev.starling.peer.link.LinkAcceptor;
import dev.starling.secure.Secured;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.socket.DatagramChannel;
import io.netty.channel.unix.IntegerUnixChannelOption;
import io.netty.handler.codec.quic.EpollQuicUtils;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicChannelOption;
import io.netty.handler.codec.quic.QuicConnectionAddress;
import io.netty.handler.codec.quic.SegmentedDatagramPacketAllocator;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One UDP socket with its accepted and dialed QUIC connections. Confined to its event loop, unless a method states
 * otherwise.
 */
final class QuicSocket {
    /** The read buffers of streams, which stay small for streams with little data. */
    static final RecvByteBufAllocator READ_BUFFERS = new AdaptiveRecvByteBufAllocator(512, 2048, 64 << 10);

    /** The size of one buffer for UDP segmentation or receive offload. */
    private static final int BURST_BYTES = 64 << 10;

    private static final int SEGMENTS_MAX = 53;
    private static final int SOCKET_BUFFER_BYTES = 4 << 20;

    /** Linux's IP_PMTUDISC_PROBE, which sets the don't-fragment bit and ignores ICMP (RFC 9000 §14 and §14.2.1). */
    private static final int PMTUDISC_PROBE = 3;

    final QuicTransport transport;
    final DriverLoop loop;
    final DatagramChannel channel;
    final PathAliases aliases = new PathAliases();
    final AmplificationGuard guard = new AmplificationGuard();
    final StatelessResets resets;
    final PacketDemultiplexer demultiplexer;
    final PacketSender sender;
    private final @Nullable LinkAcceptor acceptor;
    private final SegmentedDatagramPacketAllocator segments;
    /** The established connections by remote address. */
    private final Map<InetSocketAddress, List<QuicLink>> links = new LinkedHashMap<>();

    private final ArrayDeque<QuicStream> pendingReads = new ArrayDeque<>();
    private final ArrayDeque<QuicLink> pendingNotifications = new ArrayDeque<>();
    /** The links that are blocked by congestion or flow control. */
    private final Set<QuicLink> blocked = new LinkedHashSet<>();

    private final List<Runnable> deferred = new ArrayList<>();

    private @Nullable QuicTls tls;
    private boolean loading;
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
        resets = new StatelessResets(this);
        demultiplexer = new PacketDemultiplexer(this);
        sender = new PacketSender(this);
        accepting = acceptor != null;
        channel.config().setAllocator(EventLoops.buffers());
        channel.config().setOption(ChannelOption.SO_RCVBUF, SOCKET_BUFFER_BYTES);
        channel.config().setOption(ChannelOption.SO_SNDBUF, SOCKET_BUFFER_BYTES);
        channel.config().setRecvByteBufAllocator(new FixedRecvByteBufAllocator(BURST_BYTES).maxMessagesPerRead(16));
        if (channel instanceof EpollDatagramChannel) {
            setIfSupported(EpollChannelOption.UDP_GRO, true);
            setIfSupported(new IntegerUnixChannelOption("IP_MTU_DISCOVER", 0, 10), PMTUDISC_PROBE);
            setIfSupported(new IntegerUnixChannelOption("IPV6_MTU_DISCOVER", 41, 23), PMTUDISC_PROBE);
            segments = EpollQuicUtils.newSegmentedAllocator(SEGMENTS_MAX);
        } else {
            segments = SegmentedDatagramPacketAllocator.NONE;
        }
    }

    private <T> void setIfSupported(ChannelOption<T> option, T value) {
        try {
            channel.config().setOption(option, value);
        } catch (ChannelException unsupported) {
            // An IPv4 socket has no IPv6 options, and sandboxes such as gVisor lack others. QUIC works without them.
        }
    }

    /**
     * Binds the socket and blocks, so it must not be called on an event loop. Returns the failure, or null.
     *
     * @param loaded the TLS context, or null if the native library is to be loaded for the first connection
     */
    @Nullable
    Throwable bind(InetSocketAddress at, @Nullable QuicTls loaded) {
        channel.pipeline().addLast(new SendFailures(transport::sendFailed), sender, demultiplexer);
        ChannelFuture registered = loop.io().register(channel).awaitUninterruptibly();
        if (!registered.isSuccess()) {
            return registered.cause();
        }
        if (loaded != null) {
            Future<?> ready = loop.io().submit(() -> addCodecs(loaded)).awaitUninterruptibly();
            if (!ready.isSuccess()) {
                return ready.cause();
            }
        }
        return channel.bind(at).awaitUninterruptibly().cause();
    }

    /** Loads the native library on another thread, and then adds the codecs. If that fails, the socket closes. */
    void loadCodecs() {
        if (!loading) {
            loading = true;
            transport
                    .loadedTls()
                    .whenComplete((loaded, failure) -> loop.execute(() -> {
                        if (failure == null) {
                            addCodecs(loaded);
                        } else {
                            transport.failed("stopped listening for QUIC at " + channel.localAddress(), failure);
                            stopAccepting();
                        }
                    }));
        }
    }

    private void addCodecs(QuicTls loaded) {
        if (tls != null || !channel.isOpen()) {
            return;
        }
        tls = loaded;
        LinkAcceptor served = acceptor;
        if (served != null) {
            RetryTokens tokens = new RetryTokens(loop.random());
            HandshakeLimiter limiter = new HandshakeLimiter(transport.options(), tokens, loop::nowNs);
            ChannelHandler connections = new ChannelInitializer<QuicChannel>() {
                @Override
                protected void initChannel(QuicChannel from) {
                    prepare(from);
                    from.pipeline().addLast(new InboundHandshake(QuicSocket.this, limiter, served));
                }
            };
            demultiplexer.installServer(QuicCodecs.server(this, loaded, limiter, connections), tokens);
        }
        demultiplexer.installClient(QuicCodecs.client(transport.options(), loaded));
    }

    /** Returns the TLS context of a socket that has its codecs. */
    QuicTls tls() {
        return Objects.requireNonNull(tls);
    }

    boolean listens() {
        return acceptor != null;
    }

    /** Thread-safe. */
    boolean isAccepting() {
        return accepting;
    }

    private void prepare(QuicChannel connection) {
        connection.config().setAllocator(EventLoops.buffers());
        connection.config().setOption(QuicChannelOption.SEGMENTED_DATAGRAM_PACKET_ALLOCATOR, segments);
        connection.pipeline().addLast(new ExtensionWatch());
    }

    // ---- outbound connections

    void dial(QuicDialAttempt dialing, InetSocketAddress to, QuicTls loaded) {
        if (!channel.isOpen()) {
            dialing.failed(LinkFault.ABORTED, "the local socket was closed");
            return;
        }
        addCodecs(loaded);
        long id = demultiplexer.newId();
        OutboundHandshake handshake = new OutboundHandshake(this, dialing, to, id);
        Future<QuicChannel> connecting = QuicChannel.newBootstrap(channel)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int)
                        transport.options().handshake().toMillis())
                .handler(new ChannelInitializer<QuicChannel>() {
                    @Override
                    protected void initChannel(QuicChannel connection) {
                        prepare(connection);
                        connection.closeFuture().addListener(closed -> {
                            demultiplexer.forget(id);
                            loaded.forget(connection.sslEngine());
                            closeIfUnused();
                        });
                        connection.pipeline().addLast(handshake);
                    }
                })
                .localConnectionAddress(new QuicConnectionAddress(ByteBuffer.allocate(PacketDemultiplexer.ID_BYTES)
                        .putLong(id)
                        .flip()))
                .remoteAddress(to)
                .connect();
        connecting.addListener(done -> {
            if (!done.isSuccess()) {
                handshake.failed(done.cause());
            }
        });
    }

    // ---- established connections

    /** Runs the closing of a connection after the responses to the current burst have been sent. */
    void close(Runnable closing) {
        if (inBurst) {
            loop.io().execute(closing);
        } else {
            closing.run();
        }
    }

    /** Replaces the handler of a completed handshake by a link. */
    QuicLink established(ChannelHandlerContext context, Secured remote, InetSocketAddress at, long localId) {
        QuicLink link = new QuicLink(this, (QuicChannel) context.channel(), remote, at, localId);
        add(link);
        context.pipeline().replace(context.handler(), null, link);
        return link;
    }

    private void add(QuicLink link) {
        links.computeIfAbsent(link.remote(), first -> new ArrayList<>(1)).add(link);
        guard.forget(link.remote());
    }

    private void remove(QuicLink link, InetSocketAddress at) {
        links.computeIfPresent(at, (same, all) -> all.remove(link) && all.isEmpty() ? null : all);
        sender.forget(at);
    }

    /** Records that a link's remote address has changed. */
    void migrated(QuicLink link, InetSocketAddress from) {
        remove(link, from);
        add(link);
        transport.migrated();
    }

    boolean hasLinkWith(InetSocketAddress remote) {
        return links.containsKey(remote);
    }

    List<QuicLink> linksWith(InetSocketAddress remote) {
        return List.copyOf(links.getOrDefault(remote, List.of()));
    }

    // ---- input

    void beginBurst() {
        inBurst = true;
        sentBefore = sender.bytes();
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
            next.read(0);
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
                && (own.ip().isWildcard() || SourceRoutes.OF_THIS_MACHINE.canReach(bound.getAddress(), to.socket()));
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
        remove(link, link.remote());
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

    /** Aborts all connections, and returns the futures of their ends. */
    List<ChannelFuture> abortAll() {
        accepting = false;
        List<QuicLink> all = links.values().stream().flatMap(List::stream).toList();
        all.forEach(QuicLink::abort);
        return all.stream().map(QuicLink::closeFuture).toList();
    }
}

import dev.starling.identity.HostCertificate;
import dev.starling.identity.Identity;
import dev.starling.net.RealWorld;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.Perf;
import dev.starling.peer.quic.QuicProtocol;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.handler.codec.quic.EpollQuicUtils;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicChannelOption;
import io.netty.handler.codec.quic.QuicClientCodecBuilder;
import io.netty.handler.codec.quic.QuicCodecBuilder;
import io.netty.handler.codec.quic.QuicCongestionControlAlgorithm;
import io.netty.handler.codec.quic.QuicServerCodecBuilder;
import io.netty.handler.codec.quic.QuicSslContextBuilder;
import io.netty.handler.codec.quic.QuicStreamType;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.ByteArrayInputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.KeyFactory;
import java.security.SecureRandom;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Downloads twice over QUIC on loopback, with both ends in this process, and prints the CPU seconds of the second
 * download. Arguments: "starling", "machine", "bare-machine", or the packet size for Netty's codec without Starling;
 * and the number of bytes.
 */
final class WarmQuic {
    private static final int BLOCK_BYTES = 64 << 10;
    private static final int WINDOW_BYTES = 16 << 20;
    private static final int SOCKET_BUFFER_BYTES = 4 << 20;

    public static void main(String[] arguments) throws Exception {
        LongConsumer download = switch (arguments[0]) {
            case "starling" -> starling(options -> options.srp(false));
            case "machine" -> starling(options -> options.srp(false).protocol(new QuicProtocol()));
            case "bare-machine" -> BareMachine.transfers();
            default -> bare(Integer.parseInt(arguments[0]));
        };
        long bytes = Long.parseLong(arguments[1]);
        download.accept(bytes);
        Duration before = cpuTime();
        download.accept(bytes);
        System.out.println(cpuTime().minus(before).toMillis() / 1e3);
        System.exit(0);
    }

    private static Duration cpuTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
    }

    private static LongConsumer starling(Consumer<PeerOptions> options) {
        RealWorld world = RealWorld.open();
        Peer server = world.peer(options.andThen(more -> more.listen("/ip4/127.0.0.1/udp/0/quic-v1")));
        server.handle(Perf.PROTOCOL, Perf.server());
        Connection connection = world.peer(options).connect(server.addresses(), Duration.ofSeconds(30));
        return bytes -> Perf.run(world, connection, 0, bytes, received -> {});
    }

    /** The library with Starling's offloads and congestion controller. The data is neither copied nor handed to a thread. */
    private static LongConsumer bare(int packetBytes) throws Exception {
        SecureRandom random = new SecureRandom();
        HostCertificate own = HostCertificate.p256(Identity.generate(random), random, System.currentTimeMillis());
        QuicSslContextBuilder serverTls = QuicSslContextBuilder.forServer(
                KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(own.pkcs8().toArray())),
                null,
                (X509Certificate) CertificateFactory.getInstance("X.509")
                        .generateCertificate(new ByteArrayInputStream(own.der().toArray())));
        QuicSslContextBuilder clientTls = QuicSslContextBuilder.forClient()
                .trustManager(InsecureTrustManagerFactory.INSTANCE)
                .endpointIdentificationAlgorithm("");
        Channel server = bind(configured(new QuicServerCodecBuilder(), serverTls, packetBytes)
                .option(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .option(
                        QuicChannelOption.SEGMENTED_DATAGRAM_PACKET_ALLOCATOR,
                        EpollQuicUtils.newSegmentedAllocator((BLOCK_BYTES - 100) / packetBytes))
                .streamHandler(new Source())
                .build());
        QuicChannel connection = QuicChannel.newBootstrap(
                        bind(configured(new QuicClientCodecBuilder(), clientTls, packetBytes).build()))
                .option(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .streamHandler(new ChannelInboundHandlerAdapter())
                .remoteAddress(server.localAddress())
                .connect()
                .get();
        return bytes -> {
            Sink sink = new Sink(bytes);
            connection.createStream(QuicStreamType.BIDIRECTIONAL, sink).syncUninterruptibly().getNow()
                    .writeAndFlush(Unpooled.copyLong(bytes));
            sink.done.join();
        };
    }

    private static <B extends QuicCodecBuilder<B>> B configured(B codec, QuicSslContextBuilder tls, int packetBytes) {
        return codec.sslContext(tls.applicationProtocols("bench").build())
                .congestionControlAlgorithm(QuicCongestionControlAlgorithm.BBR)
                .initialMaxData(WINDOW_BYTES)
                .initialMaxStreamDataBidirectionalLocal(WINDOW_BYTES)
                .initialMaxStreamDataBidirectionalRemote(WINDOW_BYTES)
                .initialMaxStreamsBidirectional(2)
                .maxSendUdpPayloadSize(packetBytes)
                .maxRecvUdpPayloadSize(packetBytes);
    }

    static Channel bind(ChannelHandler codec) {
        Channel socket = new EpollDatagramChannel(SocketProtocolFamily.INET);
        socket.config().setAllocator(PooledByteBufAllocator.DEFAULT);
        socket.config().setRecvByteBufAllocator(new FixedRecvByteBufAllocator(BLOCK_BYTES).maxMessagesPerRead(16));
        socket.config().setOption(ChannelOption.SO_RCVBUF, SOCKET_BUFFER_BYTES);
        socket.config().setOption(ChannelOption.SO_SNDBUF, SOCKET_BUFFER_BYTES);
        socket.config().setOption(EpollChannelOption.UDP_GRO, true);
        socket.pipeline().addLast(codec);
        new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory()).register(socket).syncUninterruptibly();
        socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)).syncUninterruptibly();
        return socket;
    }

    /** Queues the requested number of bytes, as views of one block. */
    @ChannelHandler.Sharable
    private static final class Source extends ChannelInboundHandlerAdapter {
        private final ByteBuf block = Unpooled.directBuffer(BLOCK_BYTES).writeZero(BLOCK_BYTES);

        @Override
        public void channelRead(ChannelHandlerContext context, Object request) {
            for (long left = ((ByteBuf) request).readLong(); left > 0; left -= BLOCK_BYTES) {
                context.write(block.retainedSlice(0, (int) Math.min(left, BLOCK_BYTES)));
            }
            ((ByteBuf) request).release();
        }
    }

    private static final class Sink extends ChannelInboundHandlerAdapter {
        private final CompletableFuture<Boolean> done = new CompletableFuture<>();
        private long left;

        Sink(long bytes) {
            left = bytes;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object data) {
            left -= ((ByteBuf) data).readableBytes();
            ((ByteBuf) data).release();
            if (left == 0) {
                done.complete(true);
            }
        }
    }
}

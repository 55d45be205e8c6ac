package dev.starling.net.quic;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.starling.identity.HostCertificate;
import dev.starling.identity.Identity;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.handler.codec.quic.BoringSSLAsyncPrivateKeyMethod;
import io.netty.handler.codec.quic.BoringSSLContextOption;
import io.netty.handler.codec.quic.BoringSSLKeylessManagerFactory;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicClientCodecBuilder;
import io.netty.handler.codec.quic.QuicCodecBuilder;
import io.netty.handler.codec.quic.QuicServerCodecBuilder;
import io.netty.handler.codec.quic.QuicSslContextBuilder;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamType;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.io.ByteArrayInputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLEngine;

/** The library alone on loopback, with a certificate of libp2p: it says what other implementations say, and what none should. */
final class RawPeer implements AutoCloseable {
    private static final InetAddress HERE = InetAddress.getLoopbackAddress();

    /** Of TLS, by the names of its key log. */
    final Map<String, byte[]> secrets = new ConcurrentHashMap<>();
    /** What has come since {@link #silence}. */
    final BlockingQueue<byte[]> came = new LinkedBlockingQueue<>();

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final X509Certificate certificate;
    private final PrivateKey key;
    private final Tap tap = new Tap();
    private Channel socket;
    private volatile InetSocketAddress other;
    private volatile byte[] lastSent;
    private volatile boolean silent;

    RawPeer() throws GeneralSecurityException {
        this(HostCertificate.p256(
                Identity.generate(new SplittableRandom(77)), new SplittableRandom(78), System.currentTimeMillis()));
    }

    private RawPeer(HostCertificate own) throws GeneralSecurityException {
        this(own.der().toArray(), "EC", own.pkcs8().toArray());
    }

    RawPeer(byte[] der, String kind, byte[] pkcs8) throws GeneralSecurityException {
        certificate = (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der));
        key = KeyFactory.getInstance(kind).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
    }

    /** Between the library and its socket. */
    private final class Tap extends ChannelDuplexHandler {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            DatagramPacket packet = (DatagramPacket) message;
            other = packet.sender();
            if (silent) {
                came.add(ByteBufUtil.getBytes(packet.content()));
                packet.release();
            } else {
                context.fireChannelRead(packet);
            }
        }

        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
            DatagramPacket packet = (DatagramPacket) message;
            if (silent) {
                packet.release();
                promise.setSuccess();
            } else {
                lastSent = ByteBufUtil.getBytes(packet.content());
                context.write(packet, promise);
            }
        }
    }

    /** The library signs with no Ed25519 by itself. */
    private KeyManagerFactory keys() throws Exception {
        return BoringSSLKeylessManagerFactory.newKeyless(
                new BoringSSLAsyncPrivateKeyMethod() {
                    @Override
                    public Future<byte[]> sign(SSLEngine engine, int scheme, byte[] input) {
                        try {
                            Signature signing =
                                    Signature.getInstance(scheme == SSL_SIGN_ED25519 ? "Ed25519" : "SHA256withECDSA");
                            signing.initSign(key);
                            signing.update(input);
                            return loop.next().newSucceededFuture(signing.sign());
                        } catch (GeneralSecurityException e) {
                            return loop.next().newFailedFuture(e);
                        }
                    }

                    @Override
                    public Future<byte[]> decrypt(SSLEngine engine, byte[] input) {
                        return loop.next().newFailedFuture(new UnsupportedOperationException());
                    }
                },
                certificate);
    }

    private <B extends QuicCodecBuilder<B>> B set(B codec, QuicSslContextBuilder tls) {
        String kind = certificate.getPublicKey().getAlgorithm();
        return codec.sslContext(tls.trustManager(InsecureTrustManagerFactory.INSTANCE)
                        .option(BoringSSLContextOption.CLIENT_KEY_TYPES, Set.of(kind))
                        .option(
                                BoringSSLContextOption.SERVER_KEY_TYPES,
                                Map.of("RSA", kind, "ECDHE_RSA", kind, "ECDHE_ECDSA", kind))
                        .option(
                                BoringSSLContextOption.SIGNATURE_ALGORITHMS,
                                new String[] {"ecdsa_secp256r1_sha256", "ed25519"})
                        .applicationProtocols("libp2p")
                        .keylog((engine, line) -> secrets.put(
                                line.split(" ", -1)[0], HexFormat.of().parseHex(line.split(" ", -1)[2])))
                        .build())
                .localConnectionIdLength(PacketDemultiplexer.ID_BYTES)
                .maxIdleTimeout(60, TimeUnit.SECONDS)
                .initialMaxData(1 << 24)
                .initialMaxStreamDataBidirectionalLocal(1 << 20)
                .initialMaxStreamDataBidirectionalRemote(1 << 20)
                .initialMaxStreamsBidirectional(256);
    }

    private void bind(ChannelHandler codec) {
        socket = new Bootstrap()
                .group(loop)
                .channel(NioDatagramChannel.class)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel made) {
                        made.pipeline().addLast(tap, codec);
                    }
                })
                .bind(HERE, 0)
                .syncUninterruptibly()
                .channel();
    }

    QuicChannel dial(int port) throws Exception {
        return dial(port, new Deaf());
    }

    QuicChannel dial(int port, ChannelHandler streams) throws Exception {
        bind(set(
                        new QuicClientCodecBuilder(),
                        QuicSslContextBuilder.forClient()
                                .keyManager(keys(), null)
                                .endpointIdentificationAlgorithm(""))
                .build());
        return QuicChannel.newBootstrap(socket)
                .handler(new Deaf())
                .streamHandler(streams)
                .remoteAddress(new InetSocketAddress(HERE, port))
                .connect()
                .get();
    }

    /** @return the port */
    int listen(byte[] resetToken) throws Exception {
        bind(set(new QuicServerCodecBuilder(), QuicSslContextBuilder.forServer(keys(), null))
                .statelessResetToken(resetToken)
                .handler(new Deaf())
                .streamHandler(new Deaf())
                .build());
        return ((InetSocketAddress) socket.localAddress()).getPort();
    }

    /** Takes everything, and answers nothing. */
    @ChannelHandler.Sharable
    private static final class Deaf extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (message instanceof ByteBuf) {
                ReferenceCountUtil.release(message);
            } else {
                context.fireChannelRead(message);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            // Streams are reset, and connections closed, on purpose.
        }
    }

    static QuicStreamChannel open(QuicChannel connection, QuicStreamType type) throws Exception {
        return connection.createStream(type, new Deaf()).get();
    }

    /** What a stream of a protocol begins with. */
    static byte[] beginning(String protocol) {
        return ("\u0013/multistream/1.0.0\n" + (char) (protocol.length() + 1) + protocol + "\n").getBytes(US_ASCII);
    }

    static void write(QuicStreamChannel stream, byte[] bytes) {
        stream.writeAndFlush(Unpooled.wrappedBuffer(bytes)).syncUninterruptibly();
    }

    /** From now on the library neither sends nor hears; its last datagram. */
    byte[] silence() {
        loop.submit(() -> silent = true).syncUninterruptibly();
        return lastSent;
    }

    /** To whom it has been talking, past the library. */
    void send(byte[] datagram) {
        socket.pipeline()
                .context(tap)
                .writeAndFlush(new DatagramPacket(Unpooled.wrappedBuffer(datagram), other))
                .syncUninterruptibly();
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }
}

package dev.starling.quic;

import static dev.starling.internal.core.util.Nanos.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.HostCertificates;
import dev.starling.internal.core.crypto.ProofVerifier;
import dev.starling.internal.libp2p.security.handshake.HandshakeSetup;
import dev.starling.internal.quic.MemoryBudget;
import dev.starling.internal.quic.PacketBuilder;
import dev.starling.internal.quic.QuicConfig;
import dev.starling.internal.quic.QuicConnection;
import dev.starling.internal.quic.QuicCounter;
import dev.starling.internal.quic.QuicEndpoint;
import dev.starling.internal.quic.stream.QuicStream;
import dev.starling.internal.quic.stream.StreamLimits;
import dev.starling.internal.quic.wire.Space;
import dev.starling.internal.quic.wire.WireWriter;
import dev.starling.testing.TestEnv;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;

/**
 * QUIC's state machine on a loopback socket, without a libp2p host. It does not identify itself as Starling, and can send arbitrary frames. It
 * runs only while the test waits in one of its methods.
 */
final class RawClient implements QuicEndpoint.Driver, AutoCloseable {
    private static final long TIMEOUT_NS = 40 * SECOND;
    private static final AtomicLong SEEDS = new AtomicLong();

    final SplittableRandom random = new SplittableRandom(SEEDS.incrementAndGet());
    final QuicEndpoint endpoint;
    long sentBytes;
    long receivedBytes;
    byte[] lastReceived = {};

    /** Whether received datagrams are only counted, so that none is acknowledged. */
    boolean discarding;

    private final DatagramChannel channel = DatagramChannel.open();
    private final Selector selector = Selector.open();
    private final ByteBuffer buffer = ByteBuffer.allocate(2048);
    private final Endpoint server;
    private final long startNs = System.nanoTime();

    RawClient(int serverPort) throws IOException {
        server = Endpoint.parse("127.0.0.1:" + serverPort);
        channel.bind(new InetSocketAddress("127.0.0.1", 0)).connect(new InetSocketAddress("127.0.0.1", serverPort));
        channel.configureBlocking(false).register(selector, SelectionKey.OP_READ);
        QuicConfig config = new QuicConfig().streams(new StreamLimits(256, 1 << 20, 24 << 20, 8 << 20));
        config.identifiesAsStarling = false;
        endpoint = new QuicEndpoint(config, new MemoryBudget(1 << 30), Bytes.utf8("reset key"), this, random);
    }

    private Env<?> env() {
        return new TestEnv<>(SECOND + System.nanoTime() - startNs, none -> {}, random);
    }

    /** Begins a handshake with a new identity. */
    QuicConnection dial() {
        return dial(HostCertificates.make(Identity.generate(random), random));
    }

    QuicConnection dial(HostCertificates certificates) {
        return endpoint.connect(
                server,
                new HandshakeSetup(certificates, ProofVerifier.EACH_TIME, true, Optional.empty(), List.of()),
                env());
    }

    QuicConnection connect() {
        QuicConnection connection = dial();
        runUntil(() -> connection.handshake.isConfirmed() || connection.closure() != null);
        roundTrip(connection);
        assertThat(connection.closure()).isNull();
        return connection;
    }

    /** Opens a stream and proposes a protocol. */
    static QuicStream open(QuicConnection connection, String protocol) {
        QuicStream stream = connection.openStream(Integer.MAX_VALUE);
        stream.out.write(ByteBuffer.wrap(
                Bytes.utf8("\u0013/multistream/1.0.0\n" + (char) (protocol.length() + 1) + protocol + "\n")
                        .toArray()));
        return stream;
    }

    /** Runs the endpoint. The condition is also tested between the receipt of a datagram and the response to it. */
    void runUntil(BooleanSupplier condition) {
        long deadlineNs = env().nowNs() + TIMEOUT_NS;
        try {
            while (!condition.getAsBoolean()) {
                assertThat(env().nowNs())
                        .as("the time of the awaited condition")
                        .isLessThan(deadlineNs);
                endpoint.poll(env());
                if (endpoint.deadlineNs() > env().nowNs()) {
                    selector.select(key -> {}, 2);
                }
                while (channel.receive(buffer.clear()) != null) {
                    receivedBytes += buffer.position();
                    lastReceived = Arrays.copyOf(buffer.array(), buffer.position());
                    if (!discarding) {
                        endpoint.receive(server, buffer.array(), 0, buffer.position(), env());
                    }
                }
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Waits until the server has processed all earlier packets, or has closed the connection. */
    void roundTrip(QuicConnection connection) {
        long number = connection.recovery.takeNumber(Space.APPLICATION);
        connection.ping();
        runUntil(() -> connection.recovery.largestAcked(Space.APPLICATION) > number || connection.closure() != null);
    }

    /** Encodes frames whose fields are all integers. */
    static Bytes frame(long... fields) {
        WireWriter out = new WireWriter(WireWriter.VARINT_BYTES_MAX * fields.length);
        Arrays.stream(fields).forEach(out::varint);
        return out.toBytes();
    }

    /** Returns an authentic packet that takes no part in loss recovery. */
    static byte[] packet(QuicConnection connection, Space space, Bytes frames) {
        WireWriter out = new WireWriter(QuicConfig.RECEIVE_BYTES_MAX);
        PacketBuilder builder = new PacketBuilder(space, out);
        builder.number(connection.recovery.takeNumber(space), -1);
        builder.begin(connection.paths.active.remoteId.bytes, connection.localIds.first, connection.ids.token);
        out.bytes(frames);
        builder.end();
        builder.padTo(space == Space.INITIAL ? QuicConfig.SEND_BYTES_MIN : 0);
        return Arrays.copyOf(out.array(), builder.protect(connection.keys));
    }

    /** Sends numbered frames in full packets until the count is reached or the connection ends. Pauses keep the kernel from dropping them. */
    void flood(QuicConnection connection, int count, IntFunction<Bytes> frames) {
        for (int i = 0, packets = 1; i < count && connection.closure() == null; packets++) {
            WireWriter out = new WireWriter(1200);
            while (i < count && out.position() < 1100) {
                out.bytes(frames.apply(i++));
            }
            send(packet(connection, Space.APPLICATION, out.toBytes()));
            if (packets % 32 == 0 || i == count) {
                roundTrip(connection);
            }
        }
    }

    void send(byte[] datagram) {
        send(server, datagram, datagram.length, datagram.length);
    }

    @Override
    public void send(Endpoint to, byte[] batch, int length, int segmentBytes) {
        try {
            for (int at = 0; at < length; at += segmentBytes) {
                sentBytes += channel.write(ByteBuffer.wrap(batch, at, Math.min(segmentBytes, length - at)));
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public void changed(QuicConnection connection) {}

    @Override
    public void count(QuicCounter counter) {}

    @Override
    public void close() throws IOException {
        try (channel;
                selector) {
            endpoint.close(env());
        }
    }
}

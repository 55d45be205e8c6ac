package dev.starling.internal.sockets.quic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.transport.DialMode;
import dev.starling.internal.host.transport.TransportConnection;
import dev.starling.internal.libp2p.swarm.ConnectionInput;
import dev.starling.internal.libp2p.swarm.ConnectionOutput;
import dev.starling.internal.quic.QuicConfig;
import dev.starling.internal.sockets.udp.WorldClock;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import dev.starling.testing.Eventually;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the transport with epoll, where that is available, and with the JDK's sockets. */
@Tag("system")
@Timeout(90)
@ParameterizedClass
@ValueSource(booleans = {true, false})
final class QuicSocketsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final QuicPeers peers;
    private final Peer server;
    private final Peer client;
    private final List<LossyPath> paths = new ArrayList<>();

    private final boolean epoll;

    QuicSocketsTest(boolean epoll) {
        this.epoll = epoll;
        peers = new QuicPeers(epoll, WorldClock.system());
        server = peers.listening("/ip4/127.0.0.1");
        client = peers.peer();
        server.handle("/echo", stream -> stream.write(stream.readAll(1 << 20)));
    }

    @AfterEach
    void close() {
        // A graceful close needs the path for its last acknowledgments.
        peers.close();
        paths.forEach(LossyPath::close);
    }

    private LossyPath path(double loss) throws IOException {
        paths.add(new LossyPath(QuicPeers.port(server), loss, Duration.ofMillis(1), 1));
        return paths.getLast();
    }

    private static void assertEcho(Connection connection, int bytes) {
        byte[] data = new byte[bytes];
        new SplittableRandom(bytes).nextBytes(data);
        try (Stream stream = connection.open("/echo")) {
            stream.timeout(TIMEOUT);
            stream.write(data);
            stream.closeWrite();
            assertThat(Arrays.mismatch(stream.readAll(bytes), data)).isEqualTo(-1);
        }
    }

    @Test
    void all_data_and_each_fin_arrive_despite_loss() throws IOException {
        LossyPath path = path(0.05);
        Connection connection = client.connect(QuicPeers.behind(path, server), TIMEOUT);
        for (int bytes = 1; bytes < 200_000; bytes *= 2) {
            assertEcho(connection, bytes);
        }
        assertThat(path.lost).hasPositiveValue();
    }

    @ParameterizedTest
    @ValueSource(ints = {1350, QuicConfig.SEND_BYTES_MAX})
    void datagrams_grow_to_the_mtu_of_the_path(int mtu) throws IOException {
        LossyPath path = path(0);
        path.mtu = mtu;
        Connection connection = client.connect(QuicPeers.behind(path, server), TIMEOUT);
        Eventually.holds(TIMEOUT, () -> {
            assertEcho(connection, 100_000);
            return epoll || !OS.LINUX.isCurrentOs()
                    ? path.largestBytes.get() > mtu - 32
                    : path.largestBytes.get() == QuicConfig.SEND_BYTES_MIN;
        });
        assertEcho(connection, 100_000);
    }

    @Test
    void open_and_new_streams_survive_ten_rebindings_and_a_return_to_the_previous_address() throws IOException {
        LossyPath path = path(0);
        Connection connection = client.connect(QuicPeers.behind(path, server), TIMEOUT);
        Stream lasting = connection.open("/echo");
        assertEcho(connection, 1);
        for (int i = 0; i < 10; i++) {
            path.rebind();
            lasting.write(new byte[1]);
            assertEcho(connection, 10_000);
        }
        Runnable back = path.rebindForAWhile();
        assertEcho(connection, 10_000);
        back.run();
        lasting.closeWrite();
        assertThat(lasting.readAll(10)).hasSize(10);
        assertThat(peers.counter(server, "quic-migrations")).isGreaterThanOrEqualTo(12);
    }

    @Test
    void a_handler_that_throws_is_reported_and_loses_only_its_connection() {
        Connection other = client.connect(server.addresses(), TIMEOUT);
        CompletableFuture<String> closed = new CompletableFuture<>();
        peers.transport(client)
                .dial(
                        server.addresses().getFirst(),
                        DialMode.Kind.USUAL,
                        link -> ThrowingHandler.start(link, closed),
                        (code, reason) -> {});
        assertThat(closed).succeedsWithin(TIMEOUT).isEqualTo("failed");
        assertThat(peers.takeFailures()).singleElement().asString().contains("a test's bug");
        assertEcho(other, 1000);
        assertThat(peers.counter(client, "links-open")).isOne();
    }

    @Test
    void a_dial_with_an_unknown_zone_or_on_a_closed_transport_reports_its_failure() {
        assertThat(failure(Multiaddr.parse("/ip6zone/missing0/ip6/::1/udp/" + QuicPeers.port(server) + "/quic-v1")))
                .isEqualTo("bad-address");
        peers.environment.close(peers.transport(client));
        assertThat(failure(server.addresses().getFirst())).isEqualTo("closed");
    }

    private String failure(Multiaddr address) {
        CompletableFuture<String> failed = new CompletableFuture<>();
        peers.transport(client)
                .dial(
                        address,
                        DialMode.Kind.USUAL,
                        link -> ThrowingHandler.start(link, failed),
                        (code, reason) -> failed.complete(code));
        return failed.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    }

    @Test
    void an_oversized_datagram_is_counted_and_dropped() throws IOException {
        try (DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            byte[] data = new byte[9000];
            data[0] = 0x40;
            socket.send(new DatagramPacket(data, data.length, socket.getLocalAddress(), QuicPeers.port(server)));
            Eventually.holds(() -> peers.counter(server, "quic-dropped-malformed") == 1);
            assertThat(peers.counter(server, "link-bytes-out")).isZero();
        }
    }

    private record ThrowingHandler(CompletableFuture<String> result) implements TransportConnection.Owner {
        static ThrowingHandler start(TransportConnection connection, CompletableFuture<String> result) {
            connection.loop().execute(connection::start);
            return new ThrowingHandler(result);
        }

        @Override
        public void feedInBatch(ConnectionInput input, boolean heard) {
            throw new IllegalStateException("a test's bug");
        }

        @Override
        public void batchEnded() {}

        @Override
        public void feed(ConnectionInput input) {}

        @Override
        public void out(ConnectionOutput output) {}

        @Override
        public void closed(String code, String reason) {
            result.complete(code);
        }
    }
}

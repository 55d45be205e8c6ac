package dev.starling.internal.sockets.quic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.starling.encoding.Multiaddr;
import dev.starling.net.RealWorld;
import dev.starling.peer.Connection;
import dev.starling.peer.ConnectionEvent;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two peers of the real world over QUIC on loopback. */
@Timeout(60)
class QuicPeersTest {
    private static final Duration SOON = Duration.ofSeconds(20);

    private final ConcurrentLinkedQueue<String> failures = new ConcurrentLinkedQueue<>();
    private final RealWorld world = RealWorld.open((text, cause) -> failures.add(text + ": " + cause));
    private final Peer server = world.peer(options -> options.listen("/ip4/127.0.0.1/udp/0/quic-v1"));
    private final Peer client = world.peer(options -> {});

    @AfterEach
    void close() {
        world.close();
        assertThat(failures).isEmpty();
    }

    private static byte[] noise(int bytes) {
        byte[] noise = new byte[bytes];
        new Random(bytes).nextBytes(noise);
        return noise;
    }

    private static void echo(Stream stream) {
        for (byte[] part = stream.read(); part.length > 0; part = stream.read()) {
            stream.write(part);
        }
    }

    @Test
    @Tag("system")
    void both_sides_know_who_the_other_is_and_how_they_talk() {
        Connection connection = client.connect(server.addresses(), SOON);
        assertThat(connection.remote()).isEqualTo(server.peerId());
        assertThat(connection.security()).isEqualTo("/tls/1.0.0");
        assertThat(connection.muxer()).isEqualTo("/quic-v1");
        assertThat(connection.remoteAddress().toString())
                .startsWith("/ip4/127.0.0.1/udp/")
                .endsWith("/quic-v1");
        assertThat(connection.localAddress().toString())
                .startsWith("/ip4/127.0.0.1/udp/")
                .endsWith("/quic-v1");
        assertThat(connection.ping(SOON)).isPositive();
        assertThat(connection.identified().await(SOON)).isPresent();
        assertThat(server.connections()).singleElement().satisfies(other -> {
            assertThat(other.remote()).isEqualTo(client.peerId());
            assertThat(other.ping(SOON)).isPositive();
        });
    }

    @Test
    @Tag("system")
    void megabytes_come_back_as_they_were_sent() throws Exception {
        server.handle("/echo", QuicPeersTest::echo);
        Connection connection = client.connect(server.addresses(), SOON);
        byte[] sent = noise(8_000_000);
        try (Stream stream = connection.open("/echo")) {
            CompletableFuture<Void> writing = CompletableFuture.runAsync(() -> {
                stream.write(sent);
                stream.closeWrite();
            });
            assertThat(stream.readAll(sent.length)).isEqualTo(sent);
            writing.get();
        }
        assertThat(client.status().counters().get("links.link-bytes-out")).isGreaterThan(sent.length);
    }

    @Test
    @Tag("system")
    void many_streams_of_one_connection_do_not_mix() throws InterruptedException {
        server.handle("/echo", QuicPeersTest::echo);
        Connection connection = client.connect(server.addresses(), SOON);
        // Behind so many streams, identify could run out of time on a busy machine.
        connection.identified().await(SOON);
        server.connections().forEach(other -> other.identified().await(SOON));
        List<Thread> all = new ArrayList<>();
        ConcurrentLinkedQueue<Integer> right = new ConcurrentLinkedQueue<>();
        for (int i = 0; i < 600; i++) {
            int bytes = 1 + i * 37;
            all.add(Thread.ofVirtual().start(() -> {
                try (Stream stream = connection.open("/echo")) {
                    stream.write(noise(bytes));
                    stream.closeWrite();
                    if (java.util.Arrays.equals(stream.readAll(bytes), noise(bytes))) {
                        right.add(bytes);
                    }
                }
            }));
        }
        for (Thread one : all) {
            one.join();
        }
        assertThat(right).hasSize(600);
    }

    @Test
    @Tag("system")
    void what_was_written_before_the_peer_is_closed_arrives() throws Exception {
        CompletableFuture<byte[]> got = new CompletableFuture<>();
        server.handle("/take", stream -> {
            Thread.sleep(100);
            got.complete(stream.readAll(10_000_000));
        });
        Connection connection = client.connect(server.addresses(), SOON);
        byte[] sent = noise(3_000_000);
        Stream stream = connection.open("/take");
        stream.write(sent);
        stream.closeWrite();
        client.close();
        assertThat(got.get(20, TimeUnit.SECONDS)).isEqualTo(sent);
    }

    @Test
    @Tag("system")
    void a_reset_reaches_the_other_side_and_ends_nothing_else() throws Exception {
        CountDownLatch begun = new CountDownLatch(1);
        CompletableFuture<PeerException> seen = new CompletableFuture<>();
        server.handle("/sink", stream -> {
            try {
                stream.readExactly(1);
                begun.countDown();
                stream.readExactly(1);
            } catch (PeerException e) {
                seen.complete(e);
            }
        });
        Connection connection = client.connect(server.addresses(), SOON);
        Stream stream = connection.open("/sink");
        stream.write(new byte[1]);
        assertThat(begun.await(10, TimeUnit.SECONDS)).isTrue();
        stream.reset();
        assertThat(seen.get(10, TimeUnit.SECONDS).code()).isEqualTo(PeerException.Code.RESET);
        assertThat(connection.ping(SOON)).isPositive();
    }

    @Test
    void half_a_stream_can_end_while_the_other_half_goes_on() {
        server.handle("/count", stream -> {
            int bytes = stream.readAll(1000).length;
            stream.write(new byte[] {(byte) bytes});
        });
        Connection connection = client.connect(server.addresses(), SOON);
        try (Stream stream = connection.open("/count")) {
            stream.write(new byte[7]);
            stream.closeWrite();
            assertThat(stream.readAll(10)).containsExactly(7);
        }
    }

    @Test
    @Tag("system")
    void a_reader_that_stalls_holds_up_nobody_else() throws Exception {
        CountDownLatch released = new CountDownLatch(1);
        CompletableFuture<Integer> got = new CompletableFuture<>();
        server.handle("/stall", stream -> {
            released.await();
            got.complete(stream.readAll(4_000_000).length);
        });
        server.handle("/echo", QuicPeersTest::echo);
        Connection connection = client.connect(server.addresses(), SOON);
        Stream stalled = connection.open("/stall");
        Thread writer = Thread.ofVirtual().start(() -> {
            stalled.write(noise(4_000_000));
            stalled.closeWrite();
        });
        for (int i = 0; i < 40; i++) {
            try (Stream stream = connection.open("/echo")) {
                stream.timeout(SOON);
                stream.write(noise(100));
                assertThat(stream.readExactly(100)).isEqualTo(noise(100));
                stream.closeWrite();
                assertThat(stream.readAll(1)).isEmpty();
            }
        }
        released.countDown();
        writer.join();
        assertThat(got.get(20, TimeUnit.SECONDS)).isEqualTo(4_000_000);
    }

    @Test
    @Tag("system")
    void a_protocol_that_nobody_speaks_is_refused() {
        Connection connection = client.connect(server.addresses(), SOON);
        assertThatExceptionOfType(PeerException.class)
                .isThrownBy(() -> connection.open("/nobody/1", "/nobody/2"))
                .withMessageContaining("/nobody/1");
    }

    @Test
    @Tag("system")
    void somebody_else_at_the_address_is_found_out() {
        Peer third = world.peer(options -> {});
        Multiaddr wrong =
                server.addresses().getFirst().withoutPeerId().orElseThrow().withPeerId(third.peerId());
        assertThatExceptionOfType(PeerException.class)
                .isThrownBy(() -> client.connect(wrong))
                .withMessageContaining(server.peerId().toString())
                .withMessageContaining("wrong-peer");
        assertThat(client.connections()).isEmpty();
    }

    @Test
    @Tag("system")
    void each_side_hears_why_a_connection_has_ended() throws Exception {
        CompletableFuture<ConnectionEvent.Closed> heard = new CompletableFuture<>();
        Peer listener = world.peer(options -> options.listen("/ip4/127.0.0.1/udp/0/quic-v1")
                .onConnection(event -> {
                    if (event instanceof ConnectionEvent.Closed closed) {
                        heard.complete(closed);
                    }
                }));
        client.connect(listener.addresses(), SOON).close();
        ConnectionEvent.Closed closed = heard.get(10, TimeUnit.SECONDS);
        assertThat(closed.reason()).contains("the other side has closed the connection");
        assertThat(closed.code()).isEqualTo("normal");
    }

    @Test
    @Tag("system")
    void who_listens_dials_from_there() {
        Peer other = world.peer(options -> options.listen("/ip4/127.0.0.1/udp/0/quic-v1"));
        Connection connection = other.connect(server.addresses(), SOON);
        assertThat(other.addresses()).contains(connection.localAddress().withPeerId(other.peerId()));
        // And is dialed there at the same time, over the same socket.
        Connection back = client.connect(other.addresses(), SOON);
        assertThat(back.ping(SOON)).isPositive();
        assertThat(connection.ping(SOON)).isPositive();
    }
}

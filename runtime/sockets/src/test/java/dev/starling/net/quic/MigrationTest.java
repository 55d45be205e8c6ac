package dev.starling.net.quic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.net.RealWorld;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.testing.Eventually;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A connection survives changes of the client's address (RFC 9000 §9). */
@Tag("system")
@Timeout(60)
final class MigrationTest {
    private static final Duration SOON = Duration.ofSeconds(10);

    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final RealWorld world = RealWorld.open((text, cause) -> failures.add(text + ": " + cause));

    @AfterEach
    void close() {
        world.close();
        assertThat(failures).isEmpty();
    }

    private final Peer server = world.peer(options -> options.srp(false).listen("/ip4/127.0.0.1/udp/0/quic-v1"));

    private Connection connect(LossyPath path) {
        return world.peer(options -> options.srp(false)).connect(List.of(QuicPeers.behind(path, server)), SOON);
    }

    private void awaitMigrations(Connection connection, long count) {
        Eventually.holds(SOON, () -> {
            connection.ping(SOON);
            return server.status().counters().get("links.quic-migrations") == count;
        });
    }

    @Test
    void open_and_new_streams_work_after_each_of_ten_changes() throws Exception {
        server.handle("/echo", stream -> {
            for (byte[] piece = stream.read(); piece.length > 0; piece = stream.read()) {
                stream.write(piece);
            }
        });
        byte[] data = new byte[50_000];
        new SplittableRandom(1).nextBytes(data);
        try (LossyPath path = new LossyPath(QuicPeers.port(server), 0, Duration.ofMillis(1), 1)) {
            Connection connection = connect(path);
            Stream lasting = connection.open("/echo");
            lasting.timeout(SOON);
            connection.ping(SOON);
            for (int change = 1; change <= 10; change++) {
                path.rebind();
                awaitMigrations(connection, change);
                lasting.write(data);
                assertThat(lasting.readExactly(data.length)).isEqualTo(data);
                try (Stream brief = connection.open("/echo")) {
                    brief.timeout(SOON);
                    brief.write(data);
                    brief.closeWrite();
                    assertThat(brief.readAll(data.length)).isEqualTo(data);
                }
            }
            lasting.closeWrite();
            assertThat(lasting.readAll(0)).isEmpty();
        }
    }

    @Test
    @Tag("slow")
    void a_download_resumes_although_the_client_has_nothing_to_send() throws Exception {
        server.handle("/download", stream -> stream.write(new byte[12 << 20]));
        try (LossyPath path = new LossyPath(QuicPeers.port(server), 0, Duration.ofMillis(10), 1);
                Stream download = connect(path).open("/download")) {
            // An idle connection would be pinged only after ten seconds.
            download.timeout(Duration.ofSeconds(8));
            download.readExactly(4 << 20);

            // The packets in flight are lost.
            path.cut();
            path.rebind();
            path.restore();

            assertThat(download.readAll(8 << 20)).hasSize(8 << 20);
            assertThat(server.status().counters()).containsEntry("links.quic-migrations", 1L);
        }
    }

    /** Opens a stream on which the server sends 50 kB once the latch opens. */
    private Stream awaitedResponse(Connection connection, CountDownLatch send) {
        server.handle("/later", stream -> {
            stream.write(stream.readExactly(1));
            send.await();
            stream.write(new byte[50_000]);
        });
        Stream stream = connection.open("/later");
        // An idle connection would be pinged only after ten seconds.
        stream.timeout(Duration.ofSeconds(6));
        stream.write(new byte[1]);
        stream.readExactly(1);
        return stream;
    }

    @Test
    @Tag("slow")
    void the_server_reaches_an_idle_client_after_the_alias_has_expired() throws Exception {
        try (LossyPath path = new LossyPath(QuicPeers.port(server), 0, Duration.ofMillis(1), 1)) {
            Connection connection = connect(path);
            CountDownLatch send = new CountDownLatch(1);
            Stream stream = awaitedResponse(connection, send);
            path.rebind();
            awaitMigrations(connection, 1);
            // The alias lasts a little over half a second, and its end cannot be observed.
            world.sleep(Duration.ofSeconds(2));
            send.countDown();

            assertThat(stream.readAll(50_000)).hasSize(50_000);
        }
    }

    @Test
    void a_client_may_return_to_its_old_address_while_the_alias_lasts() throws Exception {
        try (LossyPath path = new LossyPath(QuicPeers.port(server), 0, Duration.ofMillis(1), 1)) {
            Connection connection = connect(path);
            connection.ping(SOON);
            Runnable back = path.rebindForAWhile();
            awaitMigrations(connection, 1);
            connection.ping(SOON);
            back.run();

            assertThat(connection.ping(SOON)).isPositive();
        }
    }

    @Test
    void an_outage_after_a_change_is_not_taken_for_a_return_to_the_old_address() throws Exception {
        try (LossyPath path = new LossyPath(QuicPeers.port(server), 0, Duration.ofMillis(1), 1)) {
            Connection connection = connect(path);
            CountDownLatch send = new CountDownLatch(1);
            Stream stream = awaitedResponse(connection, send);
            path.rebind();
            awaitMigrations(connection, 1);
            connection.ping(SOON);
            path.cut();
            // The outage outlasts both halves of the alias, whose end cannot be observed.
            world.sleep(Duration.ofSeconds(2));
            path.restore();
            send.countDown();

            assertThat(stream.readAll(50_000)).hasSize(50_000);
            assertThat(server.status().counters()).containsEntry("links.quic-migrations", 1L);
        }
    }

    @Test
    void a_handshake_does_not_validate_an_address_from_which_the_client_has_moved() throws Exception {
        try (LossyPath path = new LossyPath(QuicPeers.port(server), 0, Duration.ZERO, 1).deaf()) {
            Thread.ofVirtual().start(() -> {
                try {
                    connect(path);
                } catch (PeerException refused) {
                    // The client may or may not finish its own handshake before the refusal arrives.
                }
            });
            Eventually.holds(SOON, () -> path.answeredClients() == 1);
            path.drain();
            path.rebind();
            path.hearing();

            Eventually.holds(SOON, () -> server.status().counters().get("links.quic-handshakes-refused") > 0);
            assertThat(server.connections()).isEmpty();
        }
    }

    /** Waits until the server has processed all earlier datagrams, by drawing a stateless reset from it. */
    private static void awaitReset(InetSocketAddress listener) throws IOException {
        try (DatagramSocket stranger = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            byte[] unknown = new byte[100];
            unknown[0] = 0x40;
            stranger.setSoTimeout((int) SOON.toMillis());
            stranger.send(new DatagramPacket(unknown, unknown.length, listener));
            stranger.receive(new DatagramPacket(unknown, unknown.length));
        }
    }

    @Test
    void a_forged_datagram_draws_at_most_three_times_its_size_and_the_data_still_arrives() throws Exception {
        InetSocketAddress listener = new InetSocketAddress(InetAddress.getLoopbackAddress(), QuicPeers.port(server));
        try (LossyPath path = new LossyPath(QuicPeers.port(server), 0, Duration.ZERO, 1);
                DatagramChannel victim = DatagramChannel.open()) {
            Connection connection = connect(path);
            CountDownLatch send = new CountDownLatch(1);
            Stream stream = awaitedResponse(connection, send);
            Eventually.holds(SOON, () -> (path.lastFromClient[0] & 0x80) == 0);
            byte[] forged = Arrays.copyOf(Arrays.copyOf(path.lastFromClient, 1 + PacketDemultiplexer.ID_BYTES), 40);
            // A packet of the client would correct the destination.
            path.mute();
            path.drain();
            path.awaitDelivery();
            victim.configureBlocking(false);
            victim.send(ByteBuffer.wrap(forged), listener);
            awaitReset(listener);
            send.countDown();
            Eventually.holds(SOON, () -> server.status().counters().get("links.quic-sends-withheld") > 0);
            path.restore();
            connection.ping(SOON);

            assertThat(stream.readAll(50_000)).hasSize(50_000);
            ByteBuffer received = ByteBuffer.allocate(1 << 16);
            while (victim.receive(received) != null) {
                assertThat(received.position()).isLessThanOrEqualTo(3 * forged.length);
            }
        }
    }
}

package dev.starling.internal.sockets.quic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.identity.Identity;
import dev.starling.net.RealWorld;
import dev.starling.peer.Connection;
import dev.starling.peer.ConnectionEvent;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.testing.Eventually;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Stateless resets (RFC 9000 §10.3). Every wait here is shorter than the idle timeout. */
@Tag("system")
@Timeout(60)
final class StatelessResetTest {
    private static final int TOKEN_BYTES = 16;
    private static final Duration SOON = Duration.ofSeconds(10);

    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final RealWorld world = RealWorld.open((text, cause) -> failures.add(text + ": " + cause));

    @AfterEach
    void close() {
        world.close();
        assertThat(failures).isEmpty();
    }

    private Peer listening(int seed, int port, CompletableFuture<ConnectionEvent.Closed> closed) {
        return world.peer(
                Identity.generate(new SplittableRandom(seed)),
                options -> options.srp(false)
                        .listen("/ip4/127.0.0.1/udp/" + port + "/quic-v1")
                        .onConnection(event -> {
                            if (event instanceof ConnectionEvent.Closed over) {
                                closed.complete(over);
                            }
                        }));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void the_first_packet_to_a_restarted_peer_ends_the_connection(boolean dialerRestarts) throws Exception {
        CompletableFuture<ConnectionEvent.Closed> closed = new CompletableFuture<>();
        Peer survivor = listening(1, 0, closed);
        Peer restarting = listening(2, 0, new CompletableFuture<>());
        int port = QuicPeers.port(restarting);
        Peer dialer = dialerRestarts ? restarting : survivor;
        Peer listener = dialerRestarts ? survivor : restarting;
        try (LossyPath path = new LossyPath(QuicPeers.port(listener), 0, Duration.ofMillis(1), 1)) {
            dialer.connect(List.of(QuicPeers.behind(path, listener)), SOON).ping(SOON);
            Eventually.holds(SOON, () -> !survivor.connections().isEmpty());
            Connection connection = survivor.connections().getFirst();
            connection.ping(SOON);

            path.cut();
            restarting.close();
            Peer restarted = listening(2, port, new CompletableFuture<>());
            // The CONNECTION_CLOSE frame must be lost, even if the path's threads are slow.
            path.drain();
            path.restore();

            assertThatThrownBy(() -> connection.ping(SOON)).isInstanceOf(PeerException.class);
            assertThat(closed.get(SOON.toSeconds(), TimeUnit.SECONDS).reason()).contains("stateless reset");
            assertThat(restarted.status().counters().get("links.quic-resets-sent"))
                    .isPositive();
        }
    }

    @Test
    void a_reset_is_smaller_than_its_cause_and_causes_no_other() throws Exception {
        int port = QuicPeers.port(listening(1, 0, new CompletableFuture<>()));
        try (DatagramSocket socket = socket()) {
            byte[] reset = exchange(socket, port, packet(7, 29));
            assertThat(reset).hasSize(28);
            assertThat(reset[0] & 0xc0).isEqualTo(0x40);

            send(socket, port, reset);
            assertThat(exchange(socket, port, packet(7, 1200))).endsWith(token(reset));
        }
    }

    @Test
    void a_token_depends_on_the_connection_id_and_on_the_socket() throws Exception {
        int one = QuicPeers.port(listening(1, 0, new CompletableFuture<>()));
        int other = QuicPeers.port(listening(1, 0, new CompletableFuture<>()));
        try (DatagramSocket socket = socket()) {
            assertThat(token(exchange(socket, one, packet(7, 50))))
                    .isNotEqualTo(token(exchange(socket, one, packet(8, 50))))
                    .isNotEqualTo(token(exchange(socket, other, packet(7, 50))));
        }
    }

    private static DatagramSocket socket() throws Exception {
        DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        socket.setSoTimeout((int) SOON.toMillis());
        return socket;
    }

    /** Returns a packet with a short header, whose connection id follows from the seed. */
    private static byte[] packet(int seed, int size) {
        byte[] packet = new byte[size];
        new SplittableRandom(seed).nextBytes(packet);
        packet[0] = 0x40;
        return packet;
    }

    private static void send(DatagramSocket socket, int port, byte[] packet) throws Exception {
        socket.send(new DatagramPacket(packet, packet.length, InetAddress.getLoopbackAddress(), port));
    }

    private static byte[] exchange(DatagramSocket socket, int port, byte[] packet) throws Exception {
        send(socket, port, packet);
        DatagramPacket response = new DatagramPacket(new byte[1500], 1500);
        socket.receive(response);
        return Arrays.copyOf(response.getData(), response.getLength());
    }

    private static byte[] token(byte[] reset) {
        return Arrays.copyOfRange(reset, reset.length - TOKEN_BYTES, reset.length);
    }
}

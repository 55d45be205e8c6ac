package dev.starling.net.quic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.encoding.Multiaddr;
import dev.starling.identity.Identity;
import dev.starling.net.RealWorld;
import dev.starling.peer.Connection;
import dev.starling.peer.ConnectionEvent;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.testing.Eventually;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The client's side of the handshake. */
@Tag("system")
@Timeout(60)
final class OutboundHandshakeTest {
    private static final Duration SOON = Duration.ofSeconds(10);

    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final RealWorld world = RealWorld.open((text, cause) -> failures.add(text + ": " + cause));

    @AfterEach
    void close() {
        world.close();
        assertThat(failures).isEmpty();
    }

    private final List<ConnectionEvent> events = new CopyOnWriteArrayList<>();
    private final Peer server = world.peer(
            options -> options.srp(false).listen("/ip4/127.0.0.1/udp/0/quic-v1").onConnection(events::add));

    @Test
    void the_remote_peer_never_sees_a_connection_that_the_host_does_not_keep() {
        Peer client = world.peer(options -> options.srp(false));
        Multiaddr misnamed = server.addresses()
                .getFirst()
                .withoutPeerId()
                .orElseThrow()
                .withPeerId(Identity.generate(new SplittableRandom(1)).peerId());

        assertThatThrownBy(() -> client.connect(List.of(misnamed), SOON)).isInstanceOf(PeerException.class);

        // The server's own timeout for the handshake is ten seconds.
        Eventually.holds(
                Duration.ofSeconds(8), () -> server.status().counters().get("links.quic-handshakes-refused") == 1);
        assertThat(events).isEmpty();
    }

    @Test
    void a_dial_succeeds_with_the_first_flight_of_the_server() throws Exception {
        try (LossyPath path = new LossyPath(QuicPeers.port(server), 0, Duration.ZERO, 1).answersAtMost(1)) {
            Peer client = world.peer(options -> options.srp(false));

            Connection connection = client.connect(List.of(QuicPeers.behind(path, server)), SOON);

            assertThat(connection.remote()).isEqualTo(server.peerId());
            Eventually.holds(SOON, () -> !server.connections().isEmpty());
        }
    }
}

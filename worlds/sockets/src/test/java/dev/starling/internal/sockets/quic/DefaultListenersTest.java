package dev.starling.internal.sockets.quic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.spi.PeerSettings;
import dev.starling.internal.http.address.InterfaceAddresses;
import dev.starling.net.RealWorld;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** QUIC and IPv6 beside TCP, where the application has named no address. */
@Tag("system")
@Timeout(60)
final class DefaultListenersTest {
    private static final Duration SOON = Duration.ofSeconds(10);

    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final RealWorld world = RealWorld.open((text, cause) -> failures.add(text + ": " + cause));

    @AfterEach
    void close() {
        world.close();
        assertThat(failures).isEmpty();
    }

    private Peer withDefaults() {
        Peer seed = world.peer(options -> options.srp(false).listen("/ip4/127.0.0.1/tcp/0"));
        return world.peer(options ->
                options.srp(false).bootstrap(seed.addresses().getFirst().toString()));
    }

    @Test
    void a_peer_listens_on_tcp_and_then_on_quic_in_each_family_and_answers_at_every_address() {
        Peer peer = withDefaults();

        List<String> expected = InterfaceAddresses.own().stream().anyMatch(ip -> !ip.v4())
                ? List.of("/ip4/127.0.0.1/tcp", "/ip6/::1/tcp", "/ip4/127.0.0.1/udp", "/ip6/::1/udp")
                : List.of("/ip4/127.0.0.1/tcp", "/ip4/127.0.0.1/udp");
        assertThat(peer.addresses())
                .map(address -> address.toString().replaceFirst("/(tcp|udp)/.*", "/$1"))
                .containsExactlyElementsOf(expected);
        for (Multiaddr address : peer.addresses()) {
            Connection connection = world.peer(options -> options.srp(false)).connect(List.of(address), SOON);
            assertThat(connection.remoteAddress().endpoint()).isEqualTo(address.endpoint());
            assertThat(connection.ping(SOON)).isPositive();
        }
    }

    @Test
    void a_port_that_is_taken_is_reported_and_the_peer_continues_with_tcp() throws Exception {
        List<String> notes = new CopyOnWriteArrayList<>();
        try (DatagramSocket taken = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            Multiaddr quic = Multiaddr.parse("/ip4/127.0.0.1/udp/" + taken.getLocalPort() + "/quic-v1");

            Peer peer = world.peer(options -> PeerSettings.of(options)
                    .srp(false)
                    .listen("/ip4/127.0.0.1/tcp/0")
                    .listenIfPossible(List.of(quic), notes::add));

            assertThat(peer.addresses()).singleElement().asString().contains("/tcp/");
            assertThat(notes).singleElement().asString().startsWith("continuing without the listener " + quic);
        }
    }
}

package dev.starling.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.host.spi.InternalPeer;
import dev.starling.internal.sockets.socket.FreePort;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** IPv4 and IPv6 at one port. The gate runs this with epoll, which has two sockets, and without it, where they share one. */
@Tag("system")
@Timeout(120)
final class DualStackTest {
    private static final Duration SOON = Duration.ofSeconds(20);
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final RealWorld world = RealWorld.open((text, cause) -> failures.add(text + ": " + cause));
    private final int port = FreePort.forTcpAndUdp(IpAddress.ANY);

    @AfterEach
    void close() {
        world.close();
        assertThat(failures).isEmpty();
    }

    private Multiaddr at(String ip, String transport) {
        return Multiaddr.parse(
                (ip.contains(":") ? "/ip6/" : "/ip4/") + ip + transport.replace("PORT", String.valueOf(port)));
    }

    private Peer listen(Multiaddr... addresses) {
        return world.peer(options -> {
            options.srp(false);
            for (Multiaddr address : addresses) {
                options.listen(address.toString());
            }
        });
    }

    private Connection connect(Peer server, Multiaddr address, Duration timeout) {
        return listen().connect(List.of(address.withPeerId(server.peerId())), timeout);
    }

    private void assertAnswers(Peer server, Multiaddr address) {
        assertThat(server.addresses()).contains(address.withPeerId(server.peerId()));
        assertThat(connect(server, address, SOON).ping(SOON)).isPositive();
    }

    private static InternalHost live(Peer peer) {
        return InternalPeer.of(peer).protocolHost();
    }

    @ParameterizedTest
    @CsvSource({
        "/tcp/PORT, 0.0.0.0, ::",
        "/tcp/PORT, ::, 0.0.0.0",
        "/udp/PORT/quic-v1, 0.0.0.0, ::",
        "/udp/PORT/quic-v1, ::, 0.0.0.0"
    })
    void both_families_share_a_port_in_either_order_and_no_other_peer_gets_it(
            String transport, String first, String second) {
        Peer server = listen(at(first, transport), at(second, transport));
        for (String loopback : List.of("127.0.0.1", "::1")) {
            assertAnswers(server, at(loopback, transport));
            Peer other = listen(at(loopback, transport.replace("PORT", "0")));
            assertThat(server.connect(other.addresses(), SOON).ping(SOON)).isPositive();
        }
        assertThatThrownBy(() -> listen(at(first, transport))).isInstanceOf(PeerException.class);
    }

    @Test
    void each_family_keeps_its_own_protocol() {
        Peer server = listen(at("0.0.0.0", "/tcp/PORT"), at("::", "/tcp/PORT/ws"));
        assertAnswers(server, at("127.0.0.1", "/tcp/PORT"));
        assertAnswers(server, at("::1", "/tcp/PORT/ws"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/tcp/PORT", "/udp/PORT/quic-v1"})
    void ipv6_comes_and_goes_while_ipv4_keeps_working(String transport) {
        Peer server = listen(at("0.0.0.0", transport));
        Connection earlier = connect(server, at("127.0.0.1", transport), SOON);
        live(server).addListener(at("::", transport));
        live(server).removeListener(at("::", transport));
        assertThatThrownBy(() -> connect(server, at("::1", transport), Duration.ofMillis(700)))
                .isInstanceOf(PeerException.class);
        assertThat(earlier.ping(SOON)).isPositive();
        assertAnswers(server, at("127.0.0.1", transport));
        server.close();
        assertAnswers(listen(at("::", transport)), at("::1", transport));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/tcp/PORT", "/udp/PORT/quic-v1"})
    void ipv4_remains_if_another_program_has_the_port_for_ipv6(String transport) {
        listen(at("::1", transport));
        Peer server = listen(at("0.0.0.0", transport));
        assertThatThrownBy(() -> live(server).addListener(at("::", transport))).isInstanceOf(PeerException.class);
        assertAnswers(server, at("127.0.0.1", transport));
    }
}

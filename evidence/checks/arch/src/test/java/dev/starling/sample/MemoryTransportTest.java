package dev.starling.sample;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.encoding.Multiaddr;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class MemoryTransportTest {
    private final SimulatedWorld world = SimulatedWorld.seeded(8);

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void the_host_secures_and_multiplexes_the_links_of_a_custom_transport() {
        MemoryTransport.Network network = new MemoryTransport.Network();
        Peer server = world.peer(options -> options.srp(false).protocol(network).listen("/memory/7"));
        Peer client = world.peer(options -> options.srp(false).protocol(network));
        server.handle("/echo/1.0.0", stream -> stream.write(stream.readAll(1 << 20)));
        assertThat(server.addresses()).hasToString("[/memory/7/p2p/" + server.peerId() + "]");

        Connection connection = client.connect(server.addresses(), Duration.ofSeconds(20));
        assertThat(connection.remote()).isEqualTo(server.peerId());
        assertThat(connection.security()).isEqualTo("/noise");
        assertThat(connection.muxer()).isEqualTo("/yamux/1.0.0");
        try (Stream stream = connection.open("/echo/1.0.0")) {
            stream.write(new byte[100_000]);
            stream.closeWrite();
            assertThat(stream.readAll(1 << 20)).hasSize(100_000);
        }
    }

    @Test
    void a_peer_without_the_transport_rejects_its_addresses() {
        assertThatThrownBy(() -> world.peer(options -> options.srp(false).listen("/memory/7")))
                .isInstanceOf(PeerException.class)
                .hasMessageContaining("/memory/7");
        Peer peer = world.peer(options -> options.srp(false));
        assertThatThrownBy(() -> peer.connect(Multiaddr.parse("/memory/7")))
                .isInstanceOf(PeerException.class)
                .hasMessageContaining("/memory/7: no configured transport supports this address");
    }
}

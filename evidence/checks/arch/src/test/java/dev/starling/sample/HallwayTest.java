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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A way to connect that neither a world nor the host knows: its addresses, its links, and if it wants, its own security and streams. */
final class HallwayTest {
    private static final Duration SOON = Duration.ofSeconds(20);

    private final SimulatedWorld world = SimulatedWorld.seeded(8);

    @AfterEach
    void close() {
        world.close();
    }

    @ParameterizedTest
    @CsvSource({"false, /noise, /yamux/1.0.0", "true, /hallway, /hallway"})
    void a_transport_of_one_s_own_carries_streams(boolean secured, String security, String muxer) {
        Hallway hallway = new Hallway(secured);
        Peer one = world.peer(
                options -> options.srp(false).protocol(hallway.entrance()).listen("/memory/7"));
        Peer two = world.peer(options -> options.srp(false).protocol(hallway.entrance()));
        one.handle("/echo/1", stream -> stream.write(stream.readAll(1 << 20)));
        assertThat(one.addresses()).hasToString("[/memory/7/p2p/" + one.peerId() + "]");
        Connection connection = two.connect(one.addresses(), SOON);
        assertThat(connection.remote()).isEqualTo(one.peerId());
        assertThat(connection.security()).isEqualTo(security);
        assertThat(connection.muxer()).isEqualTo(muxer);
        try (Stream stream = connection.open("/echo/1")) {
            stream.write(new byte[100_000]);
            stream.closeWrite();
            assertThat(stream.readAll(1 << 20)).hasSize(100_000);
        }
        assertThat(connection.ping(SOON).isNegative()).isFalse();
        assertThat(connection.identified().await(SOON)).isPresent();
    }

    @Test
    void an_address_that_no_transport_takes_is_refused_by_name() {
        assertThatThrownBy(() -> world.peer(options -> options.srp(false).listen("/memory/7")))
                .isInstanceOf(PeerException.class)
                .hasMessageContaining("/memory/7");
        Peer peer = world.peer(options -> options.srp(false));
        assertThatThrownBy(() -> peer.connect(Multiaddr.parse("/memory/7")))
                .isInstanceOf(PeerException.class)
                .hasMessageContaining("/memory/7: no configured transport supports this address");
    }
}

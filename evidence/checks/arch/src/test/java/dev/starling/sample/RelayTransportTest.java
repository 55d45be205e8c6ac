package dev.starling.sample;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Multiaddr;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The dialer and the target are behind symmetric NATs, so only the relay can connect them. */
final class RelayTransportTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final SimulatedWorld world = SimulatedWorld.seeded(6);
    private final byte[] data = new byte[3_000_000];
    private Peer target;
    private Peer dialer;
    private Connection connection;

    @BeforeEach
    void connectThroughTheRelay() {
        new Random(1).nextBytes(data);
        Peer relay = world.peer(
                options -> options.srp(false).protocol(new RelayTransport()).listen("/ip4/0.0.0.0/tcp/4001"));
        Multiaddr address = relay.addresses().getFirst();
        target = world.nextNat(NatKind.SYM)
                .peer(options -> options.srp(false)
                        .protocol(new RelayTransport())
                        .bootstrap(address.toString())
                        .listen(address + "/p2p-circuit"));
        dialer = world.nextNat(NatKind.SYM).peer(options -> options.srp(false).protocol(new RelayTransport()));
        assertThat(world.runUntil(() -> !relay.connections().isEmpty(), TIMEOUT))
                .isTrue();
        connection = dialer.connect(target.addresses(), TIMEOUT);
    }

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void a_relayed_connection_authenticates_the_target_and_carries_streams() {
        assertThat(connection.remote()).isEqualTo(target.peerId());
        assertThat(connection.remoteAddress().toString()).contains("/p2p-circuit");

        target.handle("/echo/1.0.0", stream -> stream.write(stream.readAll(data.length)));
        try (Stream stream = connection.open("/echo/1.0.0")) {
            stream.write(data);
            stream.closeWrite();
            assertThat(stream.readAll(data.length)).isEqualTo(data);
        }
    }

    @Test
    void written_data_arrives_although_the_dialer_closes() {
        Pending<Integer> received = world.pending();
        target.handle("/sink/1.0.0", stream -> received.complete(stream.readAll(data.length).length));

        connection.open("/sink/1.0.0").write(data);
        dialer.close();
        assertThat(received.await(TIMEOUT)).contains(data.length);
    }
}

package dev.starling.simulation;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.host.libp2p.stream.BackgroundStream;
import dev.starling.internal.host.serving.StarlingPeers;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Only a few probe streams are exempt from a connection's stream count. */
class BackgroundStreamsTest {
    private static final String LISTEN = "/ip4/0.0.0.0/tcp/4001";
    private static final Duration TIMEOUT = ofSeconds(10);

    private final SimulatedWorld world = SimulatedWorld.seeded(1).latency(ofMillis(20), ofMillis(20));

    @AfterEach
    void closeWorld() {
        Baseline.close(world);
    }

    private Peer newPeer() {
        return world.peer(options -> options.srp(false).listen(LISTEN));
    }

    @Test
    void probe_streams_beyond_the_allowance_count_as_ordinary_streams() {
        Peer server = newPeer();
        Connection connection = newPeer().connect(server.addresses(), TIMEOUT);
        world.run(ofSeconds(3));
        List<Stream> probes = new ArrayList<>();
        for (int index = 0; index < BackgroundStream.PER_CONNECTION_MAX + 2; index++) {
            Stream probe = connection.open(StarlingPeers.PROBE_PROTOCOL);
            probe.write(new byte[] {1, 1});
            assertThat(probe.readExactly(2)).containsExactly(1, 1);
            probes.add(probe);
        }
        assertThat(server.connections().getFirst().streamCount()).isEqualTo(2);

        probes.forEach(Stream::reset);
        world.run(ofSeconds(1));
        assertThat(server.connections().getFirst().streamCount()).isZero();
    }
}

package dev.starling.simulation;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.Stream;
import dev.starling.peer.StreamHandler;
import dev.starling.resumable.ResumableStreams;
import dev.starling.seed.Seed;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two homes behind symmetric NATs talk through a seed, and one of their routers restarts. */
@Tag("large")
class RouterRestartTest {
    private static final String ECHO = "/echo/1";

    @ParameterizedTest
    @CsvSource({"tcp, false", "quic-v1, false", "quic-v1, true", "tcp|quic-v1, true"})
    void new_and_resumable_streams_work_within_three_seconds(String transports, boolean resumable) {
        try (SimulatedWorld world = SimulatedWorld.seeded(1).latency(ofMillis(25), ofMillis(25))) {
            Peer seed = Seed.start(world).peer();
            Consumer<PeerOptions> home = options -> seed.addresses().stream()
                    .map(Object::toString)
                    .filter(address -> address.matches(".*/(" + transports + ")(/[0-9]+)?/p2p/.*"))
                    .forEach(options::bootstrap);
            Peer server = world.nextNat(NatKind.SYM).peer(home);
            Peer client = world.nextNat(NatKind.SYM).peer(home);
            StreamHandler echo = stream -> stream.input().transferTo(stream.output());
            ResumableStreams.on(server).handle(ECHO, ofHours(1), echo);
            world.run(ofSeconds(10));
            Stream stream = resumable
                    ? ResumableStreams.on(client).open(client.connect(server.peerId(), ofSeconds(10)), ECHO, ofHours(1))
                    : client.open(server.peerId(), ECHO);
            for (int round = 0; round < 200; round++) {
                world.sleep(ofMillis(50));
                exchange(stream);
            }

            world.host(server).rebootNat();
            Duration restarted = world.elapsed();
            if (resumable) {
                exchange(stream);
            } else {
                assertThatExceptionOfType(PeerException.class).isThrownBy(() -> exchange(stream));
            }
            exchange(client.open(server.peerId(), ECHO));

            assertThat(world.elapsed().minus(restarted)).isLessThan(ofSeconds(3));
            Baseline.close(world, resumable ? Baseline.OPEN_TUNNEL : Baseline.OPEN_STREAM);
        }
    }

    private static void exchange(Stream stream) {
        stream.write(new byte[] {7});
        assertThat(stream.readExactly(1)).containsExactly(7);
    }
}

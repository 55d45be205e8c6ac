package dev.starling.simulation;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.Peer;
import dev.starling.seed.Seed;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A peer behind a NAT needs its seed in order to be reachable, however many other connections it has. */
class SeedOutageTest {
    private static final String PROTOCOL = "/idle/1.0.0";

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 6})
    void a_peer_is_reachable_again_soon_after_a_long_outage_of_its_seed(int connections) {
        try (SimulatedWorld world = SimulatedWorld.seeded(1)) {
            Seed seed = Seed.start(world);
            Peer peer = world.nextNat(NatKind.PRC).peer(options -> options.bootstrap(seed.address()));
            assertThat(peer.awaitReachable(ofSeconds(10))).isTrue();
            for (int i = 0; i < connections; i++) {
                Peer other = world.peer(options -> options.listen("/ip4/0.0.0.0/tcp/4001"));
                other.handle(PROTOCOL, stream -> stream.read());
                peer.connect(other.addresses().getFirst(), ofSeconds(10)).open(PROTOCOL);
            }
            world.sleep(ofMinutes(10));

            var crashed = world.crash(seed.peer());
            world.sleep(ofMinutes(12));
            assertThat(peer.connections()).hasSize(connections);
            assertThat(peer.awaitReachable(ofSeconds(1))).isFalse();
            world.restart(crashed);

            // At worst, a dial has to time out, and the longest backoff follows.
            assertThat(peer.awaitReachable(ofSeconds(70))).isTrue();
            Baseline.close(world, Baseline.OPEN_STREAM);
        }
    }
}

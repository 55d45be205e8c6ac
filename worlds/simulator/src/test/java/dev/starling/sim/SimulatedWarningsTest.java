package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.Peer;
import org.junit.jupiter.api.Test;

class SimulatedWarningsTest {
    @Test
    void a_warning_appears_in_the_counters_of_its_peer() {
        try (SimulatedWorld world = SimulatedWorld.seeded(1)) {
            Peer peer = world.peer(
                    options -> options.listen("/ip4/0.0.0.0/udp/9001").srp(false));

            assertThat(peer.status().counters()).containsEntry("net.warnings", 1L);
        }
    }
}

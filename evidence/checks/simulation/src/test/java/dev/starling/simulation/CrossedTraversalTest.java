package dev.starling.simulation;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.Peer;
import dev.starling.seed.Seed;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import dev.starling.topics.Gossip;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two peers that dial each other through relays can each control a NAT traversal with the other. */
class CrossedTraversalTest {
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void peers_without_a_direct_path_back_off_instead_of_refusing_each_other_for_ever(long seed) {
        try (SimulatedWorld world = SimulatedWorld.seeded(seed)) {
            List<Seed> relays = List.of(Seed.start(world), Seed.start(world));
            Peer ann = open(world, relays);
            Peer ben = open(world, relays);
            world.run(ofSeconds(10));
            world.spawn("ann", () -> dial(ann, relays.getFirst(), ben));
            world.spawn("ben", () -> dial(ben, relays.getLast(), ann));

            world.run(ofMinutes(5));

            for (Peer peer : List.of(ann, ben)) {
                Map<String, Long> counters = peer.status().counters();
                assertThat(counters.getOrDefault("host.way-unwanted", 0L))
                        .as("refusals")
                        .isLessThan(5);
                assertThat(counters.get("host.way-no-way"))
                        .as("complete attempts")
                        .isBetween(1L, 12L);
            }
            Baseline.close(world);
        }
    }

    private static Peer open(SimulatedWorld world, List<Seed> relays) {
        world.nextNat(NatKind.SYM);
        return world.peer(options -> relays.forEach(relay -> options.srp(false).bootstrap(relay.address())));
    }

    private static void dial(Peer from, Seed relay, Peer to) {
        from.connect(to.addresses().stream()
                .filter(address -> address.toString().contains(relay.peer().peerId() + "/p2p-circuit"))
                .findFirst()
                .orElseThrow());
        Gossip.on(from).topic("news");
    }
}

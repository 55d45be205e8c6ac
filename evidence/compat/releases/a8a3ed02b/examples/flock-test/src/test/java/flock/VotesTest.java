package flock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.peer.Peer;
import dev.starling.sim.NatProfile;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A vote of fifty behind routers, on a bad network: minutes of virtual time pass in a second, the same way for each seed. */
class VotesTest {
    @Test
    void everybody_comes_to_the_same_count() {
        try (SimulatedWorld world = SimulatedWorld.seeded(1).loss(0.05).nat(NatProfile.withSymmetricFraction(0.3))) {
            List<Peer> seeds =
                    world.peers(2, options -> options.srpBootstrapNode(true).listen("0.0.0.0:9001"));
            List<Votes> all = new ArrayList<>();
            for (int i = 0; i < 50; i++) {
                Peer peer = world.peer(options -> seeds.forEach(
                        seed -> options.bootstrap(seed.srpEndpoint().toString())));
                all.add(new Votes(peer.joinGroup("votes", "a secret")));
            }
            world.run(Duration.ofSeconds(30));
            for (int i = 0; i < 50; i++) {
                all.get(i).vote("voter-" + i, i % 5 == 0 ? "no" : "yes");
            }
            assertTrue(world.runUntil(
                    () -> all.stream().allMatch(votes -> votes.count("yes") == 40), Duration.ofMinutes(5)));
            assertEquals(10, all.getFirst().count("no"));
        }
    }
}

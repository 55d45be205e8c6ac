package dev.starling.simulation;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;

import dev.starling.sim.SimulatedWorld;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The short form of {@link CommunityDay}. */
@Tag("large")
class CommunityTest {
    @Test
    void a_community_stays_converged_through_a_partition_and_a_restart_of_its_seeds() {
        try (SimulatedWorld world = SimulatedWorld.seeded(1)) {
            CommunityRounds rounds = new CommunityRounds(world, 15, 3);
            rounds.run(0, ofMinutes(2));
            rounds.run(1, ofSeconds(30));
            // The idle check would add minutes of virtual time, which are expensive with this many members.
            Baseline.closeBusy(world);
        }
    }
}

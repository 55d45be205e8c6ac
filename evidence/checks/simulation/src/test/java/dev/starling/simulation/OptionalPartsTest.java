package dev.starling.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.node.host.OptionalParts;
import dev.starling.node.host.Registration;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class OptionalPartsTest {
    @Test
    void a_part_that_hangs_holds_up_nothing_and_is_closed_if_it_starts_too_late() {
        AtomicBoolean closed = new AtomicBoolean();
        try (SimulatedWorld world = SimulatedWorld.seeded(1)) {
            OptionalParts.Part slow = new OptionalParts.Part("the inbox", 1, () -> {
                world.sleep(Duration.ofHours(1));
                return (Registration) () -> closed.set(true);
            });
            try (OptionalParts parts = new OptionalParts(world)) {
                assertThat(parts.start(List.of(slow)))
                        .singleElement()
                        .asString()
                        .contains("still starting");
            }
            assertThat(world.elapsed()).isLessThan(Duration.ofSeconds(3));
            world.sleep(Duration.ofHours(1));
            assertThat(closed).isTrue();
        }
    }
}

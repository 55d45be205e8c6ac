package dev.starling.internal.simulator.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.linktesting.ConcurrencyContract;
import dev.starling.peer.World;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class VirtualConcurrencyTest extends ConcurrencyContract {
    VirtualConcurrencyTest() {
        super(SimulatedWorld.seeded(1));
    }

    /** The JDK only stores this failure in the future, where a test would miss it. */
    @Test
    @Override
    public void a_periodic_task_ends_with_its_first_failure() {
        executor.scheduleWithFixedDelay(() -> Objects.checkIndex(3, 3), 0, 1, TimeUnit.MILLISECONDS);
        assertThatThrownBy(() -> world.sleep(Duration.ofSeconds(1)))
                .hasRootCauseInstanceOf(IndexOutOfBoundsException.class);
    }

    @Test
    void a_fixed_rate_counts_from_the_start_of_an_execution_and_a_fixed_delay_from_its_end() {
        List<Long> rate = new ArrayList<>();
        List<Long> delay = new ArrayList<>();
        Instant start = world.clock().instant();
        Consumer<List<Long>> work = hours -> {
            hours.add(Duration.between(start, world.clock().instant()).toHours());
            world.sleep(Duration.ofHours(1));
        };
        executor.scheduleAtFixedRate(() -> work.accept(rate), 1, 3, TimeUnit.HOURS);
        executor.scheduleWithFixedDelay(() -> work.accept(delay), 1, 3, TimeUnit.HOURS);
        world.sleep(Duration.ofHours(11));
        assertThat(rate).containsExactly(1L, 4L, 7L, 10L);
        assertThat(delay).containsExactly(1L, 5L, 9L);
    }

    @Test
    void a_wait_that_nothing_can_end_is_reported() {
        assertThatThrownBy(() -> world.newQueue(1).take()).hasMessageStartingWith("deadlock");
    }

    @Test
    void random_numbers_follow_the_seed() {
        try (World same = SimulatedWorld.seeded(1);
                World other = SimulatedWorld.seeded(2)) {
            assertThat(world.random().nextLong())
                    .isEqualTo(same.random().nextLong())
                    .isNotEqualTo(other.random().nextLong())
                    .isNotEqualTo(world.random().nextLong());
        }
    }
}

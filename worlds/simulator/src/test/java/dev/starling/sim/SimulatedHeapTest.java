package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class SimulatedHeapTest {
    @Test
    void the_memory_limit_of_a_peer_is_a_quarter_of_4_gib_whatever_the_heap_of_the_test() {
        AtomicLong limit = new AtomicLong();
        try (SimulatedWorld world = SimulatedWorld.seeded(1)) {
            world.peer(options -> options.listen("/ip4/0.0.0.0/tcp/0").resources(limits -> {
                limit.set(limits.system().memoryBytes());
                return limits;
            }));
        }
        assertThat(limit).hasValue(1L << 30);
    }
}

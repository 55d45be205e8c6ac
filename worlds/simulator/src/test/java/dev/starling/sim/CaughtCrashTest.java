package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class CaughtCrashTest {
    @Test
    void a_crashed_task_that_catches_every_error_in_a_loop_is_not_resumed() {
        AtomicInteger rounds = new AtomicInteger();
        AtomicInteger errors = new AtomicInteger();
        try (SimulatedWorld world = SimulatedWorld.seeded(1)) {
            SimulatedHost host = world.newHost("worker");
            host.spawn("loop", () -> {
                while (true) {
                    try {
                        world.sleep(Duration.ofSeconds(1));
                        rounds.incrementAndGet();
                    } catch (Throwable thrown) {
                        errors.incrementAndGet();
                    }
                }
            });
            world.run(Duration.ofMillis(2500));
            host.crash();
            world.run(Duration.ofSeconds(1));
            int afterCrash = errors.get();
            world.run(Duration.ofSeconds(10));
            assertThat(rounds).hasValue(2);
            assertThat(errors).hasValue(afterCrash);
        }
    }
}

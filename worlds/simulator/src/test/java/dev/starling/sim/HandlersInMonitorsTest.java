package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** On JDK 21, a virtual thread that waits inside a monitor keeps its carrier, and the JDK has at most 256 carriers. */
class HandlersInMonitorsTest {
    @Test
    @Timeout(30)
    void more_handlers_than_there_are_carrier_threads_wait_inside_their_own_monitors() {
        AtomicInteger woken = new AtomicInteger();
        try (SimulatedWorld world = SimulatedWorld.seeded(1)) {
            for (int i = 0; i < 300; i++) {
                Object monitor = new Object();
                world.spawn("sleeper", () -> {
                    synchronized (monitor) {
                        world.sleep(Duration.ofSeconds(1));
                    }
                    woken.incrementAndGet();
                });
            }
            world.run(Duration.ofSeconds(2));
        }
        assertThat(woken).hasValue(300);
    }
}

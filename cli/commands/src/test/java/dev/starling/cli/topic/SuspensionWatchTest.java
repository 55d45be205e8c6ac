package dev.starling.cli.topic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SuspensionWatchTest {
    @Test
    void each_suspension_is_reported_once_even_if_the_command_ends_right_after_it() {
        List<String> notes = new ArrayList<>();
        AtomicLong suspendedMs = new AtomicLong();
        try (SimulatedWorld world = SimulatedWorld.seeded(1)) {
            SuspensionWatch watch =
                    new SuspensionWatch(world, () -> world.elapsed().toMillis() + suspendedMs.get(), notes::add);
            world.run(Duration.ofMinutes(1));
            assertThat(notes).isEmpty();

            suspendedMs.addAndGet(24_000);
            world.run(Duration.ofSeconds(5));
            assertThat(notes).singleElement().asString().contains("suspended for about 24", "may be missing");

            suspendedMs.addAndGet(3_000);
            watch.close();
            assertThat(notes).hasSize(2);
        }
    }
}

package dev.starling.testbed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.World;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testbed.MainJob.Settings;
import dev.starling.testbed.MainJob.Transport;
import dev.starling.testbed.observe.Watch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The command line reacts to Ctrl-C when a job reports progress, and a large simulation computes for seconds between its steps. */
final class StartProgressTest {
    @Test
    void a_starting_srp_job_reports_progress_while_it_waits() {
        Settings settings = new Settings(
                Transport.UDP, 4, Topology.EVERYBODY, "0.0.0.0", 1, Duration.ofSeconds(15), /* banks= */ true);
        List<Duration> gaps = new ArrayList<>();
        Duration[] last = {Duration.ZERO};
        try (World world = SimulatedWorld.seeded(1);
                MainJob job = MainJob.of(
                        world,
                        settings,
                        (step, done, of) -> {
                            gaps.add(world.elapsed().minus(last[0]));
                            last[0] = world.elapsed();
                        },
                        Watch.NONE)) {
            assertThat(job.start()).isTrue();
        }

        assertThat(gaps).isNotEmpty().allMatch(gap -> gap.compareTo(Duration.ofMillis(50)) <= 0);
    }
}

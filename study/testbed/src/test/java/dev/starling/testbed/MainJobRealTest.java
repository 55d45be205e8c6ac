package dev.starling.testbed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.net.RealWorld;
import dev.starling.testbed.observe.Watch;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
class MainJobRealTest {
    @Test
    void the_main_job_runs_on_real_sockets() {
        MainJob.Settings settings = new MainJob.Settings(
                MainJob.Transport.UDP,
                20,
                Topology.EVERYBODY,
                "127.0.0.1",
                1,
                Duration.ofSeconds(15),
                /* banks= */ true);
        try (RealWorld world = RealWorld.open();
                MainJob job = MainJob.of(world, settings, Progress.NONE, Watch.NONE)) {
            assertThat(job.start()).isTrue();
            job.pingAround();
            assertThat(job.publish(0, "hello everybody")).isEqualTo(19);
            assertThat(job.summary().ok()).isTrue();
        }
    }
}

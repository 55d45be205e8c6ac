package dev.starling.testbed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.net.RealWorld;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
class MainJobRealTest {
    @Test
    void the_main_job_runs_on_real_sockets() {
        try (RealWorld world = RealWorld.open();
                MainJob job = MainJob.of(world, MainJob.Settings.of(MainJob.Transport.UDP, 20), Progress.NONE)) {
            assertThat(job.start()).isTrue();
            job.pingAround();
            assertThat(job.publish(0, "hello everybody")).isEqualTo(19);
            assertThat(job.summary().ok()).isTrue();
        }
    }
}

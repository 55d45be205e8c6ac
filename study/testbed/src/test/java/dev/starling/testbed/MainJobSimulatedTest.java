package dev.starling.testbed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.sim.SimulatedWorld;
import dev.starling.testbed.observe.Observation;
import dev.starling.testbed.observe.ObservationLog;
import dev.starling.testbed.observe.Watch;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MainJobSimulatedTest {
    private static final MainJob.Settings SETTINGS = new MainJob.Settings(
            MainJob.Transport.UDP, 20, Topology.EVERYBODY, "0.0.0.0", 1, Duration.ofSeconds(15), /* banks= */ true);

    @Test
    void the_main_job_runs_in_virtual_time_and_the_same_seed_gives_the_same_trace() {
        String first = trace(7, Watch.NONE);
        assertThat(trace(7, new ObservationLog(1000))).as("with observation").isEqualTo(first);
        assertThat(trace(8, Watch.NONE)).isNotEqualTo(first);
    }

    @Test
    void what_is_on_its_way_when_a_cut_comes_is_lost_there_and_then() {
        Set<String> reasons = new TreeSet<>();
        Watch watch = seen -> {
            if (seen instanceof Observation.Lost lost) {
                reasons.add(lost.reason());
            }
        };
        try (SimulatedWorld world = SimulatedWorld.seeded(7);
                MainJob job = MainJob.of(world, SETTINGS, Progress.NONE, watch)) {
            assertThat(job.start()).isTrue();
            for (int split = 5; split < 15; split++) {
                world.run(Duration.ofMillis(700));
                job.partition(List.of(
                        IntStream.range(0, split).boxed().toList(),
                        IntStream.range(split, 20).boxed().toList()));
            }
            world.run(Duration.ofSeconds(10));
        }
        assertThat(reasons).containsExactly("cut");
    }

    private static String trace(long seed, Watch watch) {
        try (SimulatedWorld world =
                SimulatedWorld.seeded(seed).latency(Duration.ofMillis(20), Duration.ofMillis(120))) {
            try (MainJob job = MainJob.of(world, SETTINGS, Progress.NONE, watch)) {
                assertThat(job.start()).isTrue();
                job.pingAround();
                job.publish(0, "hello everybody");
                assertThat(job.summary().ok()).isTrue();
            }
            return world.traceHash();
        }
    }
}

package dev.starling.lab.topics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A topic among many hosts. */
class TopicsExperimentTest {
    private static TopicsExperiment.Settings settings(int peers, int messageBytes, double silent) {
        return new TopicsExperiment.Settings(
                peers, 20, 20, messageBytes, silent, 80_000_000, Duration.ofMillis(20), Duration.ofMillis(120));
    }

    @Test
    @Tag("large")
    void everybody_gets_everything_within_a_few_steps() {
        TopicsExperiment.Run run = TopicsExperiment.run(settings(200, 1000, 0), 1);

        assertThat(run.delivered()).isEqualTo(1);
        assertThat(run.medianMs()).isBetween(40.0, 300.0);
        assertThat(run.maxMs()).isLessThan(1000);
    }

    @Test
    @Tag("large")
    void with_half_of_the_hosts_silent_99_of_100_messages_arrive() {
        for (long seed = 1; seed <= 3; seed++) {
            assertThat(TopicsExperiment.run(settings(200, 1000, 0.5), seed).delivered())
                    .as("seed %d", seed)
                    .isGreaterThanOrEqualTo(0.99);
        }
    }

    @Test
    @Tag("large")
    void the_same_seed_gives_the_same_run() {
        assertThat(TopicsExperiment.run(settings(60, 20_000, 0.1), 5))
                .isEqualTo(TopicsExperiment.run(settings(60, 20_000, 0.1), 5));
    }

    @Test
    void numbers_that_mean_nothing_are_refused() {
        assertThatThrownBy(() -> settings(21, 7, 0)).hasMessageContaining("--message");
        assertThatThrownBy(() -> settings(2, 1000, 0)).hasMessageContaining("--peers");
        assertThatThrownBy(() -> settings(200, 1000, 1)).hasMessageContaining("--silent");
    }
}

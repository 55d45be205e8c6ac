package dev.starling.lab.topics;

import static dev.starling.lab.simulations.Simulations.experiment;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Outcome;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A topic among many hosts. */
class TopicsExperimentTest {
    private static Experiment topics(int peers, int messageBytes, double silent) {
        return experiment(
                "topics --links 20 --messages 20 --bandwidth 10MB --peers",
                peers,
                "--message",
                messageBytes,
                "--silent",
                silent);
    }

    @Test
    @Tag("large")
    void everybody_gets_everything_within_a_few_steps() {
        Outcome run = topics(200, 1000, 0).run(1);

        assertThat(run.number("delivered")).isEqualTo(1);
        assertThat(run.number("medianMs")).isBetween(40.0, 300.0);
        assertThat(run.number("maxMs")).isLessThan(1000);
    }

    @Test
    @Tag("large")
    void with_half_of_the_hosts_silent_99_of_100_messages_arrive() {
        for (long seed = 1; seed <= 3; seed++) {
            assertThat(topics(200, 1000, 0.5).run(seed).number("delivered"))
                    .as("seed %d", seed)
                    .isGreaterThanOrEqualTo(0.99);
        }
    }

    @Test
    @Tag("large")
    void the_same_seed_gives_the_same_run() {
        assertThat(topics(60, 20_000, 0.1).run(5))
                .isEqualTo(topics(60, 20_000, 0.1).run(5));
    }

    @Test
    void numbers_that_mean_nothing_are_refused() {
        assertThatThrownBy(() -> topics(21, 7, 0)).hasMessageContaining("--message");
        assertThatThrownBy(() -> topics(2, 1000, 0)).hasMessageContaining("--peers");
        assertThatThrownBy(() -> topics(200, 1000, 1)).hasMessageContaining("--silent");
    }
}

package dev.starling.internal.core.retry;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BackoffTest {
    @Test
    void an_exponential_schedule_doubles_up_to_its_maximum() {
        assertThat(IntStream.rangeClosed(1, 6).mapToLong(Backoff.exponential(3, 20)::delayNs))
                .containsExactly(3L, 6L, 12L, 20L, 20L, 20L);
    }

    @Test
    void the_last_of_the_given_delays_repeats() {
        assertThat(IntStream.rangeClosed(1, 3)
                        .mapToLong(Backoff.of(Duration.ofNanos(1), Duration.ofNanos(10))::delayNs))
                .containsExactly(1L, 10L, 10L);
    }

    @Test
    void jitter_draws_the_same_number_as_in_recorded_runs() {
        assertThat(Backoff.exponential(1000, 8000).jitteredDelayNs(2, new SplittableRandom(7)))
                .isEqualTo(1500 + new SplittableRandom(7).nextLong(1000));
    }
}

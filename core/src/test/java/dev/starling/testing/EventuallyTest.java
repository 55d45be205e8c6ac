package dev.starling.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class EventuallyTest {
    private static final Duration SHORT = Duration.ofMillis(5);

    private final AtomicInteger attempts = new AtomicInteger();

    @Test
    void a_condition_is_polled_until_it_holds() {
        Eventually.holds(() -> attempts.incrementAndGet() == 3);
        assertThat(attempts).hasValue(3);
    }

    @Test
    void a_condition_that_never_holds_fails_at_the_deadline() {
        assertThatExceptionOfType(AssertionError.class).isThrownBy(() -> Eventually.holds(SHORT, () -> false));
    }

    @Test
    void assertions_are_repeated_until_they_pass() {
        Eventually.passes(() -> assertThat(attempts.incrementAndGet()).isEqualTo(3));
        assertThat(attempts).hasValue(3);
    }

    @Test
    void the_last_failure_is_thrown_at_the_deadline() {
        assertThatExceptionOfType(AssertionError.class)
                .isThrownBy(() -> Eventually.passes(SHORT, () -> {
                    throw new AssertionError("attempt " + attempts.incrementAndGet());
                }))
                .withMessage("attempt " + attempts.get());
    }

    @Test
    void an_exception_is_not_retried() {
        assertThatIOException()
                .isThrownBy(() -> Eventually.passes(() -> {
                    throw new IOException("attempt " + attempts.incrementAndGet());
                }));
        assertThat(attempts).hasValue(1);
    }
}

package dev.starling.internal.core.retry;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimeoutsTest {
    @ParameterizedTest
    @CsvSource({
        "29999945435, 30 s",
        "1500000000, 1500 ms",
        "249873000, 250 ms",
        "1234999000000, 1235 s",
        "299999000000, 5 min",
        "3600000000000, 1 h",
        "0, 0 s"
    })
    void a_timeout_is_rounded_for_a_message(long ns, String text) {
        assertThat(Timeouts.text(Duration.ofNanos(ns))).isEqualTo(text);
    }
}

package dev.starling.testbed.trace;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RetryAfterTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"7|7000", "Fri, 08 Jan 2027 12:00:30 GMT|30000", "Fri, 08 Jan 2027 11:00:00 GMT|0", "soon|0"})
    void the_delay_is_a_number_of_seconds_or_the_time_until_a_date(String value, long delayMs) {
        assertThat(CollectorClient.retryAfterMs(value, Instant.parse("2027-01-08T12:00:00Z")))
                .isEqualTo(delayMs);
    }
}

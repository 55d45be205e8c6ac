package dev.starling.internal.core.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.testing.Seeds;
import java.time.Duration;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Times, sizes and shares in the forms that people type. */
class TypedTest {
    @ParameterizedTest
    @CsvSource({
        "500ms, PT0.5S",
        "15s, PT15S",
        "5 s, PT5S",
        "5S, PT5S",
        "1.5s, PT1.5S",
        "2m, PT2M",
        "2min, PT2M",
        "1h, PT1H",
        "0.25h, PT15M",
        "20us, PT0.00002S",
        "20µs, PT0.00002S",
        "1000000ms, PT16M40S",
        "' 5s ', PT5S",
        "1m30s, PT1M30S",
        "1h2m3.5s, PT1H2M3.5S",
        "3 hrs, PT3H"
    })
    void times(String text, Duration time) {
        assertThat(Times.parse(text)).isEqualTo(time);
        assertThat(Times.parseSeconds(text)).isEqualTo(time);
    }

    @Test
    void a_time_without_a_unit_is_seconds_only_where_that_was_said() {
        assertThat(Times.parseSeconds("5")).isEqualTo(Duration.ofSeconds(5));
        assertThatThrownBy(() -> Times.parse("5")).hasMessage("\"5\" has no unit; write e.g. 5s or 5ms");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "s", "5 x", "-5s", "5s5", "1e3s", "NaN", "1.s", "5d", "30s1m", "99999999999h"})
    void what_is_no_time_is_named(String text) {
        assertThatThrownBy(() -> Times.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining('"' + text + '"');
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "20ms 120ms",
                " 20 ms  120 ms ",
                "20ms-120ms",
                "20 ms \u2013 0.12 s",
                "20ms, 120ms",
                "20ms; 120ms",
                "20ms\u00a0120ms"
            })
    void a_least_and_a_most(String text) {
        assertThat(Times.parseRange(text)).containsExactly(Duration.ofMillis(20), Duration.ofMillis(120));
    }

    @Test
    void one_time_is_a_range_and_three_are_none() {
        assertThat(Times.parseRange("1m30s")).containsExactly(Duration.ofSeconds(90));
        assertThatThrownBy(() -> Times.parseRange("1s 2s 3s")).hasMessageContaining("or a minimum and a maximum");
        assertThatThrownBy(() -> Times.parseRange("2s 1s")).hasMessageContaining("or a minimum and a maximum");
        assertThatThrownBy(() -> Times.parseRange("20 120ms")).hasMessageContaining("is not a valid duration");
        assertThatThrownBy(() -> Times.parseRange("")).hasMessageContaining("is not a valid duration");
    }

    @Test
    void a_comma_may_be_either_and_is_not_guessed() {
        assertThatThrownBy(() -> Times.parse("1,5s")).hasMessageContaining("write a decimal point, as in 1.5");
        assertThatThrownBy(() -> Sizes.parse("1,500")).hasMessageContaining("no thousands separator");
    }

    @Seeds(100)
    void what_is_written_is_read_again(RandomGenerator random) {
        long[] units = {1, 1_000, 1_000_000, 1_000_000_000};
        Duration time = Duration.ofNanos(random.nextLong(1_000_000) * units[random.nextInt(4)]);
        assertThat(Times.parse(Times.text(time))).isEqualTo(time);
    }

    @ParameterizedTest
    @CsvSource({
        "1000, 1000",
        "64KiB, 65536",
        "64k, 64000",
        "1 GiB, 1073741824",
        "1.5KiB, 1536",
        "5MB, 5000000",
        "7 B, 7"
    })
    void sizes(String text, long bytes) {
        assertThat(Sizes.parse(text)).isEqualTo(bytes);
    }

    @Test
    void a_part_of_a_byte_was_meant_as_thousands() {
        assertThatThrownBy(() -> Sizes.parse("1.000")).hasMessageContaining("not a whole number of bytes");
        assertThatThrownBy(() -> Sizes.parse("9999TiB")).hasMessageContaining("2^50");
        assertThatThrownBy(() -> Sizes.parse("5 apples")).hasMessageContaining("is not a valid size");
    }

    @ParameterizedTest
    @CsvSource({"0.05, 0.05", "5%, 0.05", "5 %, 0.05", "100%, 1", "0, 0", "1, 1"})
    void shares(String text, double share) {
        assertThat(Shares.parse(text)).isEqualTo(share);
    }

    @Test
    void nothing_is_more_than_the_whole() {
        assertThatThrownBy(() -> Shares.parse("5")).hasMessageContaining("between 0 and 1");
        assertThatThrownBy(() -> Shares.parse("101%")).hasMessageContaining("between 0 and 1");
        assertThatThrownBy(() -> Shares.parse("5s")).hasMessageContaining("is not a valid fraction");
    }
}

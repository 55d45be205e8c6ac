package dev.starling.internal.core.util;

import static dev.starling.internal.core.util.Nanos.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
class SuspensionDetectorTest {
    @ParameterizedTest
    @CsvSource({"0, false, 0", "999, false, 0", "1600, true, 1600", "-6000, true, 0"})
    void a_jump_of_the_wall_clock_may_be_a_sleep_but_only_a_forward_one_has_a_length(
            long jumpMs, boolean mayHaveSlept, long sleptMs) {
        SuspensionDetector first = new SuspensionDetector();
        SuspensionDetector second = new SuspensionDetector();
        assertThat(first.mayHaveSlept(0, 50_000)).isFalse();
        assertThat(second.sleptNs(0, 50_000)).isZero();

        assertThat(first.mayHaveSlept(SECOND, 51_000 + jumpMs)).isEqualTo(mayHaveSlept);
        assertThat(second.sleptNs(SECOND, 51_000 + jumpMs)).isEqualTo(sleptMs * Nanos.MS);
    }
}

package dev.starling.internal.documents.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.starling.document.MalformedUpdate;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** Format 2 doubles the difference between two clocks, so its numbers have one bit more than a clock. */
class DifferenceRunsTest {
    private static final long CLOCK_MAX = (1L << 53) - 1;

    private static Runs.DifferenceRunsReader encoded(long... values) {
        Runs.DifferenceRuns runs = new Runs.DifferenceRuns();
        for (long value : values) {
            runs.add(value);
        }
        return new Runs.DifferenceRunsReader(new ByteReader(runs.end().toBytes()));
    }

    @Test
    void the_largest_differences_between_valid_clocks_are_read_back() {
        long[] clocks = {CLOCK_MAX, 0, 1L << 52, CLOCK_MAX, CLOCK_MAX, 1};
        Runs.DifferenceRunsReader reader = encoded(clocks);

        for (long clock : clocks) {
            assertThat(reader.next()).isEqualTo(clock);
        }
    }

    @Test
    void only_a_shifted_number_has_the_additional_bit() {
        // This is the signed encoding of 2^53.
        byte[] number = HexFormat.of().parseHex("8080808080808020");

        assertThat(new ByteReader(number).shiftedVarInt()).isEqualTo(CLOCK_MAX + 1);
        assertThatExceptionOfType(MalformedUpdate.class).isThrownBy(new ByteReader(number)::varInt);
    }

    @Test
    void a_larger_difference_is_refused() {
        assertThatExceptionOfType(MalformedUpdate.class).isThrownBy(encoded(CLOCK_MAX + 1)::next);
    }
}

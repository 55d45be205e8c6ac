package dev.starling.internal.core.crypto;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The warm-up must cost a bounded time, and only where it helps. */
class AesWarmUpTest {
    private final AesWarmUp warmUp = new AesWarmUp();

    private long roundsAfter(int records, int bytes) {
        return IntStream.range(0, records)
                .filter(i -> warmUp.countRecord(bytes))
                .count();
    }

    @Test
    void only_the_first_large_records_of_a_long_transfer_cause_additional_calls() {
        assertThat(roundsAfter(1000, 1500)).isZero();
        assertThat(roundsAfter(8, 16_384)).isZero();
        assertThat(roundsAfter(1000, 16_384)).isEqualTo(56);
    }
}

package dev.starling.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TierTest {
    @ParameterizedTest
    @CsvSource({"1, 1", "2, 2", "29, 2", "30, 3", "500, 50"})
    void the_fast_tier_runs_a_tenth_of_the_seeds_and_the_full_tier_runs_all(int all, int fast) {
        assertThat(Tier.parse("fast").seedsOf(all)).isEqualTo(fast);
        assertThat(Tier.parse("full").seedsOf(all)).isEqualTo(all);
    }

    @Test
    void an_unknown_tier_is_rejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Tier.parse("quick"))
                .withMessageContaining("quick");
    }
}

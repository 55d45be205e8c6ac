package dev.starling.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServicePolicyTest {
    @ParameterizedTest
    @ValueSource(longs = {0, 1, 8L << 30})
    void a_total_rate_from_zero_to_eight_gibibytes_per_second_is_accepted(long rate) {
        assertThat(ServicePolicy.OPEN.totalBytesPerSecond(rate).totalBytesPerSecond())
                .isEqualTo(rate);
    }

    @ParameterizedTest
    @ValueSource(longs = {-1, (8L << 30) + 1})
    void a_total_rate_outside_the_range_is_quoted_in_the_error(long rate) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ServicePolicy.OPEN.totalBytesPerSecond(rate))
                .withMessageContaining("not " + rate);
    }
}

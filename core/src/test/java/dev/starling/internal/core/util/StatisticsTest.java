package dev.starling.internal.core.util;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class StatisticsTest {
    @Test
    void the_methods_differ_in_how_they_treat_two_middle_values() {
        assertThat(Statistics.median(List.of(4, 1, 3, 2), value -> value)).isEqualTo(3);
        assertThat(Statistics.quantile(new long[] {1, 2, 3, 4}, 0.5)).isEqualTo(3);
        assertThat(Statistics.percentile(new double[] {1, 2, 3, 4}, 50)).isEqualTo(2);
        assertThat(Statistics.interpolatedQuantile(new double[] {1, 2, 3, 4}, 0.5))
                .isEqualTo(2.5);
    }

    @Test
    void the_extreme_quantiles_are_the_minimum_and_the_maximum() {
        assertThat(Statistics.quantile(new long[] {1, 2, 0}, 2, 1)).isEqualTo(2);
        assertThat(Statistics.percentile(new double[] {1, 2}, 0)).isEqualTo(1);
        assertThat(Statistics.interpolatedQuantile(new double[] {1, 2}, 1)).isEqualTo(2);
    }

    @Test
    void an_empty_sample_has_no_statistics() {
        assertThat(Statistics.mean(new double[0])).isNaN();
        assertThat(Statistics.median(List.<Double>of(), value -> value)).isNaN();
        assertThat(Statistics.quantile(new long[0], 0.5)).isNaN();
        assertThat(Statistics.percentile(new double[0], 50)).isNaN();
        assertThat(Statistics.interpolatedQuantile(new double[0], 0.5)).isNaN();
    }
}

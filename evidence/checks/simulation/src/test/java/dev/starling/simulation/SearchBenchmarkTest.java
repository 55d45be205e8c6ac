package dev.starling.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class SearchBenchmarkTest {
    @Test
    void each_replacement_in_the_tables_fits_its_example() throws IOException {
        assertThat(BenchmarkApplication.readAll(Path.of("../../..")))
                .hasSizeGreaterThanOrEqualTo(3)
                .allMatch(application -> !application.bugs().isEmpty());
    }

    @Test
    void only_a_repeatable_failure_of_a_seed_in_the_campaign_counts() {
        assertThat(SearchBenchmark.runsUntil("Seed 57 failed at 3 s: lost", 51, 7))
                .hasValue(7);
        assertThat(SearchBenchmark.runsUntil("Seed 58 failed at 3 s: lost", 51, 7))
                .isEmpty();
        assertThat(SearchBenchmark.runsUntil("Seed 51 failed: the test is not deterministic", 51, 7))
                .isEmpty();
    }

    @Test
    void the_median_includes_the_starts_that_missed_the_bug() {
        assertThat(SearchBenchmark.median(List.of(9L, 1L), 3, 100)).isEqualTo("9");
        assertThat(SearchBenchmark.median(List.of(9L, 1L, 4L), 4, 100)).isEqualTo("6.5");
        assertThat(SearchBenchmark.median(List.of(10L, 1L), 4, 100)).isEqualTo("above 55");
        assertThat(SearchBenchmark.median(List.of(), 1, 100)).isEqualTo("above 100");
    }
}

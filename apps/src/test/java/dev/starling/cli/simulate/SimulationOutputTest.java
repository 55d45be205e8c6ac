package dev.starling.cli.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class SimulationOutputTest {
    @Test
    void a_simulation_of_two_peers_reports_that_it_ignores_another_number() {
        Cli.Result result = Cli.run("simulate", "nat-matrix", "--kinds", "open", "--peers", "50");
        assertThat(result.exitCode()).isZero();
        assertThat(result.err()).contains("--peers 50 has no effect", "nat-mix");
        assertThat(Cli.run("simulate", "nat-matrix", "--kinds", "open").err()).doesNotContain("--peers");
    }

    @Test
    void the_summary_has_separate_fields_for_a_value_named_missing_and_for_missing_values() {
        String summary = Cli.run("simulate", "snapshots", "--runs", "1", "--json")
                .lines()
                .getLast();
        assertThat(summary).contains("\"missingMean\":0.0").endsWith("\"missing\":{}}");
    }
}

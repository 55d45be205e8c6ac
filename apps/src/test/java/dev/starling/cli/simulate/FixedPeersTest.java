package dev.starling.cli.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class FixedPeersTest {
    @Test
    void a_simulation_of_two_peers_reports_that_it_ignores_another_number() {
        Cli.Result result = Cli.run("simulate", "nat-matrix", "--kinds", "open", "--peers", "50");
        assertThat(result.exitCode()).isZero();
        assertThat(result.err()).contains("--peers 50 has no effect", "nat-mix");
        assertThat(Cli.run("simulate", "nat-matrix", "--kinds", "open").err()).doesNotContain("--peers");
    }
}

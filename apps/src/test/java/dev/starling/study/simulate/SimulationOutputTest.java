package dev.starling.study.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    @ParameterizedTest
    @ValueSource(
            strings = {
                "anonymity",
                "anti-entropy",
                "bimodal",
                "flood",
                "freeriders",
                "gnutella",
                "gnutella --gnutella 0.6",
                "gossip",
                "kademlia --minutes 1 --searches 5",
                "kademlia --measure hops",
                "kademlia --measure eclipse --searches 5",
                "membership --fail 0.1",
                "napster --kill-at 30",
                "reputation",
                "rumor",
                "snapshots",
                "tree",
                "volunteers",
                "walks"
            })
    void every_value_of_a_summary_has_a_label_before_its_name(String simulation) {
        String out = Cli.run(("simulate " + simulation + " --peers 30 --seed 1").split(" "))
                .out();
        assertThat(out.lines().filter(line -> line.startsWith("  ")))
                .isNotEmpty()
                .allMatch(line -> line.matches(" {2}[A-Z0-9].* \\(\\w+\\) +\\S.*"));
    }
}

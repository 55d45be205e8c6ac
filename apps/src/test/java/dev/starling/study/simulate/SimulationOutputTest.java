package dev.starling.study.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class SimulationOutputTest {
    private static final String LABELLED = " {2}[A-Z0-9].* \\(\\w+\\) +\\S.*";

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

    @Test
    void the_summary_lists_the_parameters_and_its_last_line_repeats_the_runs() {
        Cli.Result first = Cli.run("simulate", "flood", "--peers", "30", "--loss", "10%", "--runs", "2");
        String[] again =
                first.lines().getLast().replace("To repeat: starling ", "").split(" ");
        assertThat(again).contains("--graph", "regular:6");
        assertThat(Cli.run(again)).isEqualTo(first);
        assertThat(Cli.run("simulate", "flood", "--peers", "30", "--loss", "10%", "--json")
                        .lines()
                        .getLast())
                .contains(
                        "\"parameters\":{\"peers\":30,\"graph\":\"regular:6\",\"messages\":1,\"dead\":0,\"loss\":0.1,");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "srp --peers 4",
                "hosts --peers 3",
                "topics --peers 4 --links 2",
                "documents --peers 3 --edits 2",
                "nat-mix --peers 2"
            })
    @Tag("large")
    void complete_peers_give_the_same_labelled_values_on_two_threads(String simulation) {
        List<List<String>> outputs = Stream.of(1, 2)
                .map(threads -> Cli.run(("simulate " + simulation + " --runs 2 --threads " + threads).split(" "))
                        .out()
                        .lines()
                        .filter(line -> !line.matches(".*\\((cpu|heap)\\w+\\).*"))
                        .map(line -> line.replaceAll("; CPU time.*", ""))
                        .toList())
                .toList();
        assertThat(outputs.getFirst())
                .isEqualTo(outputs.getLast())
                .filteredOn(line -> line.startsWith("  "))
                .isNotEmpty()
                .allMatch(line -> line.matches(LABELLED));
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
                "membership --protocol swim --fail 0.1",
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
                .allMatch(line -> line.matches(LABELLED));
    }
}

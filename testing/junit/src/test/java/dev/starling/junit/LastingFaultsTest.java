package dev.starling.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LastingFaultsTest {
    private static final Set<FaultKind> ALL = EnumSet.allOf(FaultKind.class);

    private static List<Node> replicas(Simulation simulation) {
        return Stream.of("a", "b", "c", "d", "e")
                .map(name -> simulation.node(name, node -> {}))
                .toList();
    }

    @Test
    @Tag("large")
    void the_search_takes_up_to_the_tolerated_number_of_replicas_away_and_its_schedule_repeats_that() {
        Set<Long> counts = new TreeSet<>();
        Runner runner = new Runner(
                simulation -> {
                    List<Node> replicas = replicas(simulation);
                    Node client = simulation.node("client", node -> {});
                    simulation.tolerateLossOf(2, replicas);
                    simulation.runWithFaults(Duration.ofSeconds(5));
                    simulation.world().run(Duration.ofSeconds(5));
                    assertThat(client.isAvailable()).isTrue();
                    assertThat(replicas).filteredOn(Node::isAvailable).allMatch(Node::isRunning);
                    counts.add(replicas.stream()
                            .filter(node -> !node.isAvailable())
                            .count());
                },
                ALL);
        for (long seed = 1; seed <= 40; seed++) {
            RunResult found = runner.run(RunSpec.searching(seed));
            assertThat(found.failure()).isEmpty();
            assertThat(runner.run(RunSpec.parse(found.spec().toString()))).isEqualTo(found);
        }
        assertThat(counts).containsExactly(0L, 1L, 2L);
    }

    @Test
    void a_node_that_is_killed_forever_does_not_restart() {
        RunResult result = new Runner(
                        simulation -> {
                            Node first = replicas(simulation).getFirst();
                            simulation.runWithFaults(Duration.ofSeconds(1));
                            simulation.world().run(Duration.ofSeconds(10));
                            assertThat(first.isRunning()).isFalse();
                            assertThat(first.starts()).isOne();
                        },
                        ALL)
                .run(RunSpec.parse("1,kill:a@100+forever,crash:a@200+100"));
        assertThat(result.failure()).isEmpty();
    }

    @Test
    void a_tolerance_that_makes_no_sense_is_rejected() {
        RunResult result = new Runner(
                        simulation -> {
                            List<Node> replicas = replicas(simulation);
                            assertThatThrownBy(() -> simulation.tolerateLossOf(6, replicas))
                                    .hasMessageContaining("from 0 to 5");
                            simulation.tolerateLossOf(1, replicas);
                            assertThatThrownBy(() -> simulation.tolerateLossOf(1, replicas.subList(0, 2)))
                                    .hasMessageContaining("only once");
                        },
                        ALL)
                .run(RunSpec.searching(1));
        assertThat(result.failure()).isEmpty();
    }
}

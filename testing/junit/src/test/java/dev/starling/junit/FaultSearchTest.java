package dev.starling.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.peer.World;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.ThrowingConsumer;

/** The search, and faults that begin at a step. */
final class FaultSearchTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration PERIOD = Duration.ofSeconds(20);
    private static final Set<FaultKind> ALL = EnumSet.allOf(FaultKind.class);

    private final List<String> seen = new ArrayList<>();

    /** Adds three replicas that use the disk, the clock and a fault point once a second. */
    private static void replicas(Simulation simulation, boolean connected) {
        for (String name : List.of("a", "b", "c")) {
            simulation.node(name, node -> {
                if (connected) {
                    node.openPeer();
                }
                while (true) {
                    simulation.world().sleep(SECOND);
                    simulation.world().faultPoint("before the write");
                    try {
                        Files.writeString(
                                node.folder().resolve("time"),
                                simulation.world().clock().instant().toString());
                    } catch (IOException e) {
                        node.log("cannot write");
                    }
                }
            });
        }
        simulation.runWithFaults(PERIOD);
        assertThat(simulation.nodes()).allMatch(Node::isRunning);
    }

    private static List<RunResult> search(int seeds, Set<FaultKind> kinds, ThrowingConsumer<Simulation> test) {
        List<RunResult> results = LongStream.rangeClosed(1, seeds)
                .mapToObj(RunSpec::searching)
                .map(new Runner(test, kinds)::run)
                .toList();
        assertThat(results).allSatisfy(result -> assertThat(result.failure()).isEmpty());
        return results;
    }

    private static RunResult replay(String code, ThrowingConsumer<Simulation> setup) {
        RunResult result = new Runner(
                        simulation -> {
                            setup.accept(simulation);
                            simulation.runWithFaults(PERIOD);
                        },
                        ALL)
                .run(RunSpec.parse(code));
        assertThat(result.failure()).isEmpty();
        return result;
    }

    @Test
    void a_bare_seed_replays_the_search_and_is_refused_as_a_regression() {
        assertThat(RunSpec.parse("17")).isEqualTo(RunSpec.searching(17));
        assertThatThrownBy(() -> RunSpec.parseRegression("17")).hasMessageContaining("\"17\" is only a seed");
        assertThat(RunSpec.parseRegression("17,search")).isEqualTo(RunSpec.searching(17));
    }

    @Test
    @Tag("large")
    void the_recorded_schedule_repeats_the_run_of_the_search_exactly() {
        ThrowingConsumer<Simulation> test = simulation -> replicas(simulation, /* connected= */ true);
        for (RunResult found : search(20, ALL, test)) {
            RunSpec code = RunSpec.parse(found.spec().toString());
            assertThat(new Runner(test, ALL).run(code)).as("%s", code).isEqualTo(found);
        }
    }

    @Test
    @Tag("large")
    void a_default_campaign_ranges_from_no_fault_to_dozens_and_reaches_each_combination_repeatedly() {
        List<RunResult> results = search(100, ALL, simulation -> replicas(simulation, /* connected= */ false));
        assertThat(results)
                .anyMatch(run -> run.faults().isEmpty())
                .anyMatch(run -> run.faults().size() > 40);
        for (String combination : List.of(
                "all replicas down",
                "all nodes down",
                "three restarts in 10 s",
                "a fault during recovery",
                "two kinds on one node",
                "a fault at a point step",
                "a fault at a task step",
                "a fault at a disk step")) {
            assertThat(results.stream()
                            .filter(run -> run.reached().combinations().getOrDefault(combination, false))
                            .count())
                    .as(combination)
                    .isGreaterThanOrEqualTo(3);
        }
    }

    @Test
    @Tag("large")
    void no_process_ends_between_disk_operations_if_that_kind_is_excluded() {
        assertThat(search(
                        40,
                        EnumSet.of(FaultKind.CRASH, FaultKind.KILL),
                        simulation -> replicas(simulation, /* connected= */ false)))
                .flatMap(RunResult::faults)
                .allMatch(fault -> fault.kind() == FaultKind.CRASH || fault.kind() == FaultKind.KILL)
                .noneMatch(fault -> fault.toString().contains(":disk:"));
    }

    @Test
    void a_crash_at_a_step_interrupts_the_task_there_and_still_hits_the_other_victims() {
        replay("1,kill:a+b@0+1000:a:disk:3", simulation -> {
            simulation.node("b", node -> seen.add("b starts"));
            simulation.node("a", node -> {
                for (int i = 1; i <= 5 && node.starts() == 1; i++) {
                    Files.createDirectory(node.folder().resolve("folder" + i));
                    seen.add("created " + i);
                }
            });
        });
        assertThat(seen).containsExactly("b starts", "created 1", "created 2", "b starts");
    }

    @Test
    void a_pause_at_a_fault_point_lets_time_pass_inside_a_monitor_and_postpones_the_invariants() {
        RunResult result = replay("1,pause:a@0+5000:a:point:1", simulation -> {
            World world = simulation.world();
            simulation.invariant("no update is half done", () -> seen.size() != 1);
            simulation.node("a", node -> {
                world.spawn("other", () -> {
                    synchronized (seen) {
                        seen.add("the other task");
                    }
                });
                synchronized (seen) {
                    Duration checked = world.elapsed();
                    seen.add("checked");
                    world.faultPoint("lease checked");
                    seen.add("used after " + world.elapsed().minus(checked).toMillis());
                }
            });
        });
        assertThat(seen).containsExactly("checked", "used after 5000", "the other task");
        assertThat(result.lastLines().getFirst()).endsWith("when a reaches the fault point \"lease checked\"");
    }

    @Test
    void a_fault_whose_step_comes_late_still_ends_with_the_period() {
        replay("1,kill:a@0+15000:a:point:1", simulation -> {
            simulation.node("a", node -> {
                seen.add("starts at " + simulation.now().toSeconds());
                simulation.world().sleep(Duration.ofSeconds(10));
                simulation.world().faultPoint("late");
            });
        });
        assertThat(seen).containsExactly("starts at 0", "starts at 20");
    }

    @Test
    void slow_tasks_overtake_each_other_until_the_fault_ends() {
        List<String> names = List.of("1", "2", "3", "4", "5", "6");
        replay(
                "1,slow-tasks:a@0+5000=500",
                simulation -> simulation.node("a", node -> {
                    for (int round = 0; round < 2; round++) {
                        names.forEach(name -> simulation.world().spawn(name, () -> seen.add(name)));
                        simulation.world().sleep(Duration.ofSeconds(6));
                    }
                }));
        assertThat(seen.subList(0, 6))
                .containsExactlyInAnyOrderElementsOf(names)
                .isNotEqualTo(names);
        assertThat(seen.subList(6, 12)).isEqualTo(names);
    }

    @Test
    void a_disk_error_at_a_step_hits_that_very_operation() {
        replay(
                "1,disk-error:a@0+1000=100:a:disk:1",
                simulation -> simulation.node("a", node -> {
                    assertThatThrownBy(() -> Files.createDirectory(node.folder().resolve("new")))
                            .isInstanceOf(IOException.class);
                    seen.add("refused");
                }));
        assertThat(seen).containsExactly("refused");
    }

    @Test
    void a_slow_program_has_begun_when_the_faults_end() {
        replay(
                "1,slow-tasks:a@0+20000=1000,kill:a@19000+999",
                simulation -> simulation.node("a", node -> seen.add("starts")));
        assertThat(seen).hasSize(2);
    }

    @Test
    void a_node_that_is_added_during_the_faults_has_no_part_in_them() {
        assertThat(search(20, ALL, simulation -> {
                    simulation.node(
                            "early",
                            node -> simulation.node("late" + node.starts(), late -> {
                                while (true) {
                                    simulation.world().sleep(SECOND);
                                    simulation.world().faultPoint("tempting");
                                }
                            }));
                    simulation.runWithFaults(PERIOD);
                }))
                .noneMatch(run -> run.spec().toString().contains("late"));
    }

    @Test
    void every_sixteenth_seed_has_the_longer_period() {
        Runner runner = new Runner(
                simulation -> {
                    simulation.seedNode();
                    simulation.runWithFaults(SECOND, PERIOD);
                    seen.add(simulation.now().toSeconds() + " s");
                },
                ALL);
        LongStream.of(31, 32).mapToObj(RunSpec::searching).forEach(runner::run);
        assertThat(seen).containsExactly("1 s", "20 s");
    }

    @Test
    void a_truncated_trace_is_refused_and_not_reported_as_a_divergence() {
        assertThat(RunSpec.parse("1,none,trace=00582f98").trace()).isEqualTo("00582f98");
        assertThatThrownBy(() -> RunSpec.parse("1,none,trace=00582")).hasMessageContaining("\"00582\"");
    }

    @Test
    void a_malformed_step_is_refused_with_the_valid_forms() {
        for (String step : List.of("a:sync:1", "a:disk:0", "a:disk", "")) {
            assertThatThrownBy(() -> RunSpec.parse("1,kill:a@0+1:" + step))
                    .hasMessageContainingAll('"' + step + '"', "send, receive, task, disk, point");
        }
    }

    @Test
    @Tag("large")
    void each_default_campaign_stalls_a_task_at_its_fault_point_for_longer_than_a_lease() {
        List<RunResult> results = search(300, ALL, simulation -> {
            simulation.node("holder", node -> {
                while (true) {
                    Duration expiry = simulation.now().plusSeconds(3);
                    simulation.world().faultPoint("lease checked");
                    simulation.sometimes("expired", simulation.now().compareTo(expiry) > 0);
                    simulation.world().sleep(SECOND);
                }
            });
            simulation.runWithFaults(PERIOD);
        });
        for (int first = 0; first < results.size(); first += 100) {
            assertThat(results.subList(first, first + 100).stream()
                            .filter(run -> run.reached().conditions().getOrDefault("expired", false))
                            .count())
                    .isGreaterThanOrEqualTo(3);
        }
    }
}

package dev.starling.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the examples at the end of this class through JUnit, and checks what a user sees. */
class SimulationExtensionTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration PERIOD = Duration.ofSeconds(20);
    private static final List<Long> SEEDS = new CopyOnWriteArrayList<>();

    /** These stand for the iteration order of {@code Set.of}, which is constant in one JVM. */
    private static final List<String> TASKS = new CopyOnWriteArrayList<>(List.of("one", "other"));

    private static final List<Duration> SLEEPS =
            new CopyOnWriteArrayList<>(List.of(Duration.ofMillis(1), Duration.ofMillis(2)));

    @TempDir
    private Path reports;

    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

    /** Returns the failure's message, or an empty string if the test has passed. */
    private String run(String method, String... settings) {
        SEEDS.clear();
        return ExampleRuns.run(Examples.class, method, reports, printed, settings);
    }

    private static String after(String prefix, String text) {
        return text.substring(text.indexOf(prefix) + prefix.length())
                .lines()
                .findFirst()
                .orElseThrow();
    }

    @Test
    void a_failure_is_shrunk_to_its_cause_and_comes_with_a_page_and_a_command_that_replays_it() {
        String report = run("writes_without_sync");
        String code = after("-Dstarling.replay=", report).replace("\"", "");
        assertThat(report)
                .contains(
                        "the invariant \"nothing is lost\" was violated",
                        "writer loses power",
                        OS.WINDOWS.isCurrentOs()
                                ? "In cmd.exe: mvn test -Dtest=\"SimulationExtensionTest$Examples#writes_without_sync\""
                                : "$Examples#writes_without_sync'");
        assertThat(code).matches("\\d+,crash[a-z-]*:writer@[^,]+,trace=\\p{XDigit}{8}");
        assertThat(Path.of(URI.create(after("Page: ", report))))
                .content()
                .contains("nothing is lost", "writer loses power");
        assertThat(after("Seed", run("writes_without_sync", "replay", code))).isEqualTo(after("Seed", report));
        assertThat(run("writes_without_sync", "replay", code)).contains("had the same events");
        assertThat(run("writes_with_sync", "replay", code)).isEmpty();
        assertThat(printed.toString(UTF_8)).contains("had the same events").doesNotContain("DIVERGED");
        assertThat(run("records_its_seed", "replay", code.replaceAll(",.*,", ",none,")))
                .isEmpty();
        assertThat(printed.toString(UTF_8)).contains("DIVERGED", "Set.of");
    }

    @Test
    void a_report_shows_the_warnings_and_lost_writes_that_later_lines_have_displaced() {
        assertThat(run("fails_long_after_its_cause"))
                .containsSubsequence(
                        "healthy 29",
                        "Earlier warnings, errors and lost writes (the last 2 of 2)",
                        "cannot store: java.io.IOException: outer, caused by java.io.IOException: inner",
                        "the power cut has lost",
                        "the rename of new to state")
                .doesNotContain("healthy 0");
    }

    @Test
    void a_misspelled_setting_and_a_random_first_seed_are_printed_before_the_campaign() {
        List<String> names = List.of("starling.requireSometimes", "starling.repaly", "starling.unrelated");
        names.forEach(name -> System.setProperty(name, "1"));
        try {
            assertThat(run("records_its_seed", "first-seed", "random", "threads", "1"))
                    .isEmpty();
        } finally {
            names.forEach(System::clearProperty);
        }
        assertThat(printed.toString(UTF_8))
                .containsSubsequence(
                        "did you mean starling.replay?",
                        "did you mean starling.require-sometimes?",
                        "the first seed is " + SEEDS.getLast(),
                        "runs passed")
                .doesNotContain("unrelated");
    }

    @Test
    void a_missing_agent_fails_a_test_with_default_settings() {
        assertThat(run("has_default_settings")).contains("needs Starling's agent", "-javaagent");
    }

    @Test
    void a_call_that_marks_a_condition_fails_the_test_if_it_never_executes() {
        assertThat(run("marks_no_condition")).contains("None of 1 runs reached a call of Simulation.sometimes");
        assertThat(run("marks_no_condition", "require-sometimes", "false")).isEmpty();
        assertThat(run("records_its_seed", "require-sometimes", "true")).isEmpty();
    }

    @Test
    void a_replay_that_fails_in_the_same_way_has_diverged_if_its_events_or_its_log_lines_differ() {
        String code = after("-Dstarling.replay=", run("depends_on_an_order")).replace("\"", "");
        for (List<?> order : List.<List<?>>of(SLEEPS, TASKS)) {
            assertThat(run("depends_on_an_order", "replay", code)).contains("had the same events");
            Collections.reverse(order);
            assertThat(run("depends_on_an_order", "replay", code)).contains("on purpose", "DIVERGED");
            Collections.reverse(order);
        }
    }

    @Test
    void a_correct_application_passes_and_the_summary_says_what_was_reached() {
        assertThat(run("writes_with_sync", "require-sometimes", "false")).isEmpty();
        String summary = printed.toString(UTF_8);
        assertThat(summary).contains("30 of 30 runs passed", "a restart (", "NEVER reached: a miracle");
        assertThat(after("had an effect:", summary)).contains("crash (", "disk-error (", "suspension (");
        assertThat(after("never had an effect:", summary)).contains("slow-dns");
    }

    @Test
    void a_condition_that_no_run_has_reached_fails_the_test() {
        assertThat(run("writes_with_sync", "seeds", "2")).contains("None of 2 runs", "a miracle");
    }

    @Test
    void a_missed_recovery_reports_its_last_assertion() {
        assertThat(run("never_recovers"))
                .contains(
                        "at 21 s: \"it recovers\" did not become true within 1 s",
                        "still broken",
                        "without any fault",
                        "replay=1,none");
    }

    @Test
    void shards_split_the_seeds_and_regressions_run_first() {
        assertThat(run("records_its_seed", "seeds", "8", "first-seed", "11", "shard", "2/3", "threads", "1"))
                .isEmpty();
        assertThat(SEEDS).containsExactly(99L, 12L, 12L, 15L, 18L);
    }

    @Test
    void a_time_budget_replaces_the_count() {
        assertThat(run("records_its_seed", "seconds", "1")).isEmpty();
        assertThat(printed.toString(UTF_8)).doesNotContain(" in 0 s");
    }

    @Test
    void keep_going_reports_the_earliest_seed_of_each_failure() {
        assertThat(run("fails_in_two_places")).contains("Seed 3 failed").doesNotContain("Seed 5");
        assertThat(run("fails_in_two_places", "keep-going", "true"))
                .contains("Seed 3 failed", "Seed 5 failed")
                .doesNotContain("Seed 6");
    }

    @Test
    void state_that_outlives_a_run_is_reported_with_the_first_event_that_differs() {
        assertThat(run("uses_static_state"))
                .contains("not deterministic", "the task \"leaky\" runs", "leaky: run 1", "leaky: run 2");
    }

    @Test
    void a_foreign_thread_fails_the_test_by_name() {
        assertThat(run("uses_a_thread")).contains("not deterministic", "my pool");
    }

    @Test
    void a_failed_assertion_does_not_hide_in_a_future() {
        assertThat(run("fails_in_an_executor")).contains("executor task", "hidden");
    }

    @Test
    void a_test_cannot_pass_by_catching_a_failure_or_by_forgetting_the_faults() {
        assertThat(run("catches_everything")).contains("\"task\" failed", "caught");
        assertThat(run("forgets_the_faults")).contains("call Simulation.runWithFaults");
    }

    @Test
    void a_test_fails_if_an_assumption_skips_all_its_runs() {
        assertThat(run("always_aborts")).contains("An assumption has skipped all 2 runs");
    }

    @Test
    void an_assumption_does_not_hide_a_violated_invariant() {
        assertThat(run("violates_and_aborts")).contains("the invariant \"nothing is lost\" was violated");
    }

    @Test
    void invalid_settings_name_the_value_and_the_remedy() {
        assertThat(run("records_its_seed", "shard", "0/2")).contains("starling.shard", "0/2", "such as 2/4");
        assertThat(run("records_its_seed", "seeds", "many")).contains("starling.seeds", "many", "whole number");
        assertThat(run("writes_with_sync", "replay", "1,flood:writer@1")).contains("flood", "use one of: crash");
        assertThat(run("writes_with_sync", "replay", "1,crash:nobody@1+1")).contains("nobody", "[seed, writer]");
    }

    @SimulationTest(simulateThreads = false, seeds = 10)
    void every_schedule_has_a_replay_code_and_respects_exclusions(Simulation simulation) {
        simulation.node("one", node -> {});
        simulation.node("spared", node -> {}).excludeFaults(FaultKind.values());
        simulation.runWithFaults(PERIOD);
        List<Fault> faults = simulation.injector.schedule();
        assertThat(RunSpec.parse(new RunSpec(1, faults).toString()).faults()).isEqualTo(faults);
        assertThat(faults).noneMatch(fault -> fault.allNodes().contains("spared"));
        assertThat(simulation.nodes()).allMatch(Node::isRunning);
    }

    @Nested
    class Lifecycle {
        private final List<Long> seeds = new ArrayList<>();

        @BeforeEach
        void prepare(Simulation simulation) {
            seeds.add(simulation.seed());
        }

        @SimulationTest(simulateThreads = false, seeds = 4)
        void each_run_has_its_own_instance_and_setup(Simulation simulation) {
            assertThat(seeds).containsExactly(simulation.seed());
        }
    }

    @Disabled("The enclosing class runs these tests, and several of them fail on purpose.")
    static class Examples {
        private int acknowledged;
        private boolean lost;

        private void write(Simulation simulation, OpenOption option) {
            Node writer = simulation.node("writer", node -> {
                Path file = node.folder().resolve("log");
                lost |= (Files.exists(file) ? Files.size(file) : 0) < acknowledged;
                while (true) {
                    try {
                        Files.writeString(file, "x", StandardOpenOption.CREATE, StandardOpenOption.APPEND, option);
                        acknowledged++;
                    } catch (IOException e) {
                        node.log(e.toString());
                    }
                    simulation.world().sleep(SECOND);
                }
            });
            writer.excludeFaults(FaultKind.UNORDERED_DISK);
            simulation.invariant("nothing is lost", () -> !lost);
            simulation.sometimes("a restart", () -> writer.starts() > 1);
            simulation.sometimes("a miracle", false);
            simulation.runWithFaults(PERIOD);
            int before = acknowledged;
            simulation.eventually("writing continues", SECOND, () -> acknowledged > before);
        }

        @SimulationTest(simulateThreads = false)
        void writes_without_sync(Simulation simulation) {
            write(simulation, StandardOpenOption.WRITE);
        }

        @SimulationTest(simulateThreads = false, seeds = 30)
        void writes_with_sync(Simulation simulation) {
            write(simulation, StandardOpenOption.SYNC);
        }

        @SimulationTest(simulateThreads = false)
        void never_recovers(Simulation simulation) {
            simulation.node("one", node -> {});
            simulation.runWithFaults(PERIOD);
            simulation.eventually(
                    "it recovers", SECOND, () -> assertThat("still broken").isEmpty());
        }

        @SimulationTest(simulateThreads = false, seeds = 1)
        void marks_no_condition(Simulation simulation) {
            simulation.world().run(SECOND);
            simulation.sometimes("time passes", true);
            if (simulation.now().isZero()) {
                simulation.sometimes("a miracle", true);
            }
        }

        @SimulationTest(seeds = 1)
        void has_default_settings(Simulation simulation) {
            simulation.world().run(SECOND);
        }

        @SimulationTest(simulateThreads = false)
        void fails_long_after_its_cause(Simulation simulation) {
            Node writer = simulation.node("writer", node -> {
                if (node.starts() == 1) {
                    System.getLogger("example")
                            .log(
                                    System.Logger.Level.WARNING,
                                    "cannot store",
                                    new IOException("outer", new IOException("inner")));
                    Files.move(
                            Files.createFile(node.folder().resolve("new")),
                            node.folder().resolve("state"));
                    node.crash(SECOND);
                }
                for (int line = 0; line < 30; line++) {
                    node.log("healthy " + line);
                }
            });
            writer.excludeFaults(FaultKind.values());
            simulation.seedNode().excludeFaults(FaultKind.values());
            simulation.runWithFaults(PERIOD);
            assertThat(writer.folder().resolve("state")).exists();
        }

        @SimulationTest(simulateThreads = false, seeds = 1, regressions = "99,none")
        void records_its_seed(Simulation simulation) {
            SEEDS.add(simulation.seed());
        }

        @SimulationTest(simulateThreads = false, seeds = 10)
        void fails_in_two_places(Simulation simulation) {
            assertThat(simulation.seed() % 3).isPositive();
            assertThat(simulation.seed() % 5).isPositive();
        }

        @SimulationTest(simulateThreads = false, seeds = 1)
        void fails_in_an_executor(Simulation simulation) {
            var unused = simulation
                    .world()
                    .newScheduledExecutor(1)
                    .submit(() -> assertThat("hidden").isEmpty());
            simulation.world().run(SECOND);
        }

        @SimulationTest(simulateThreads = false, seeds = 1)
        void catches_everything(Simulation simulation) {
            simulation.world().spawn("task", () -> assertThat("caught").isEmpty());
            try {
                simulation.world().sleep(SECOND);
            } catch (RuntimeException e) {
                simulation.log("ignored");
            }
        }

        @SimulationTest(simulateThreads = false, seeds = 2)
        void always_aborts(Simulation simulation) {
            Assumptions.abort("no seed is of interest");
        }

        @SimulationTest(simulateThreads = false, seeds = 1)
        void violates_and_aborts(Simulation simulation) {
            simulation.invariant("nothing is lost", () -> !lost);
            simulation.world().run(SECOND);
            lost = true;
            Assumptions.abort("this seed is of no interest");
        }

        @SimulationTest(simulateThreads = false, seeds = 1)
        void forgets_the_faults(Simulation simulation) {
            simulation.node("one", node -> {});
            simulation.world().run(SECOND);
        }

        @SimulationTest(simulateThreads = false, seeds = 1)
        void uses_static_state(Simulation simulation) {
            SEEDS.add(simulation.seed());
            simulation.node("leaky", node -> node.log("run " + SEEDS.size()));
            simulation.runWithFaults(SECOND);
        }

        @SimulationTest(simulateThreads = false, seeds = 1)
        void depends_on_an_order(Simulation simulation) {
            TASKS.forEach(name -> simulation.world().spawn(name, () -> simulation.log(name)));
            simulation.world().spawn("sleeper", () -> SLEEPS.forEach(simulation.world()::sleep));
            simulation.world().run(SECOND);
            throw new AssertionError("on purpose");
        }

        @SimulationTest(simulateThreads = false, seeds = 1)
        void uses_a_thread(Simulation simulation) throws InterruptedException {
            Thread.ofPlatform()
                    .name("my pool")
                    .start(() -> simulation.world().pending().complete(true))
                    .join();
        }
    }
}

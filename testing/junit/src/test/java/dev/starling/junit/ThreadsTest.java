package dev.starling.junit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.junit.agent.Agent;
import example.Idioms;
import example.Main;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the examples that simulate threads in JVMs with the agent, and checks what a user sees. */
@Tag("system")
class ThreadsTest {
    private static final String CLASS_PATH = System.getProperty("java.class.path");
    private static final String SWITCH =
            "a task of app is switched out for 0\\.001 s, at example\\.Faulty\\S+\\(Faulty\\.java:\\d+\\)";

    @TempDir
    private static Path folder;

    private static String agent;

    /** The reports of the tests with bugs, by their names. */
    private static Map<String, String> reports;

    @BeforeAll
    static void searchForBugs() throws IOException, InterruptedException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", Agent.class.getName());
        manifest.getMainAttributes().putValue("Can-Retransform-Classes", "true");
        Path jar = folder.resolve("agent.jar");
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        agent = "-javaagent:" + jar;
        reports = failures(run(List.of(agent, "-Dstarling.seeds=30"), "Faulty", "InheritedState"));
    }

    private static String run(List<String> options, String... tests) throws IOException, InterruptedException {
        Path pages = Files.createTempDirectory(folder, "reports");
        Path output = pages.resolve("output");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-ea",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Dstarling.threads=2",
                "-Dstarling.reports=" + pages,
                "-cp",
                CLASS_PATH));
        command.addAll(options);
        command.add(Main.class.getName());
        command.addAll(List.of(tests));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(10, TimeUnit.MINUTES))
                    .as("the JVM has ended")
                    .isTrue();
            assertThat(process.exitValue()).as(Files.readString(output)).isZero();
            return Files.readString(output);
        } finally {
            process.destroyForcibly();
        }
    }

    private static Map<String, String> failures(String output) {
        return Stream.of(output.split("\nFAILED "))
                .skip(1)
                .collect(Collectors.toMap(report -> report.split("\\W")[0], report -> report));
    }

    private static String agentOf(String artifact) {
        return "-javaagent:"
                + Stream.of(CLASS_PATH.split(File.pathSeparator))
                        .filter(entry -> entry.contains(artifact))
                        .findFirst()
                        .orElseThrow();
    }

    @Test
    void ordinary_java_works_beside_jacoco_and_mockito() throws IOException, InterruptedException {
        String output = run(
                List.of(
                        agentOf("org.jacoco.agent") + "=includes=example.*,output=none",
                        agent,
                        agentOf("mockito-core"),
                        "-Dstarling.seeds=2"),
                "Idioms",
                "Contracts",
                "Database");
        assertThat(failures(output)).isEmpty();
        assertThat(output)
                .contains("coroutines_use_the_nodes_time: 2 of 2 runs passed")
                .contains("Not simulated: real sockets")
                .doesNotContain("cannot rewrite");
    }

    @Test
    void correct_programs_pass_under_faults_and_task_switches() throws IOException, InterruptedException {
        String output = run(List.of(agent, "-Dstarling.seeds=26"), "Correct");
        assertThat(failures(output)).isEmpty();
        assertThat(output)
                .contains("a_store_of_h2_keeps_what_it_has_synced: 26 of 26 runs passed")
                .containsPattern("task-switch \\(\\d\\d\\)")
                .contains("serial version: " + Idioms.serialVersionOfCounter());
    }

    @Test
    @Tag("slow")
    void seeds_that_block_each_other_on_static_monitors_continue_one_at_a_time()
            throws IOException, InterruptedException {
        String output = run(List.of(agent, "-Dstarling.seeds=4"), "StaticMonitors");
        assertThat(failures(output)).isEmpty();
        assertThat(output).contains("4 of 4 runs passed");
    }

    @Test
    void with_default_settings_a_test_that_tested_nothing_fails() throws IOException, InterruptedException {
        Map<String, String> failures =
                failures(run(List.of(agent, "-Dstarling.seeds=2", "-Dstarling.shrink-seconds=0"), "FalsePasses"));
        assertThat(failures.get("assertion_on_a_thread")).contains("the balance is negative");
        assertThat(failures.get("real_file")).contains("NOT SIMULATED", "real file");
        assertThat(failures.get("condition_never_reached")).contains("None of 2 runs", "a backup takes over");
        assertThat(failures.get("fault_without_effect")).contains("None of 2 runs", "DISK_FULL");
        assertThat(failures.get("violation_behind_a_busy_monitor")).contains("\"the books balance\" was violated");
        assertThat(failures.get("violation_behind_a_busy_lock")).contains("\"the books balance\" was violated");
        assertThat(failures.get("lock_that_is_held_throughout")).contains("was never checked");
        assertThat(failures.get("lock_that_is_never_released")).contains("has waited for 10 minutes");
        assertThat(failures).doesNotContainKey("correct_behind_a_busy_lock");
    }

    @Test
    void a_race_is_shrunk_to_one_switch_with_its_source_line() {
        for (String test : List.of("check_then_act", "lost_update_of_a_map", "lost_update_around_a_write")) {
            assertThat(reports.get(test)).containsPattern("shrunk from \\d+:\\n +\\S+ s  " + SWITCH + "\\nReplay");
        }
    }

    @Test
    void the_replay_of_a_race_has_the_same_events_in_another_jvm() throws IOException, InterruptedException {
        Matcher code = Pattern.compile("-Dstarling\\.replay=[^\\s'\"]+").matcher(reports.get("check_then_act"));
        assertThat(code.find()).isTrue();
        assertThat(run(List.of(agent, code.group()), "Faulty#check_then_act"))
                .contains("expected: <0> but was: <-100>", "The replay had the same events");
    }

    @Test
    void a_deadlock_is_reported_at_once_with_its_cycle() {
        assertThat(reports.get("inverted_lock_order"))
                .containsPattern("failed at \\d(\\.\\d+)? s: deadlock")
                .containsPattern("Account\\.subtract\\(Faulty\\.java:\\d+\\) for the monitor of")
                .containsPattern("inside\\(Faulty\\.java:\\d+\\) for a ReentrantLock");
    }

    @Test
    void a_failure_in_a_thread_or_a_scheduled_task_fails_the_run() {
        assertThat(reports.get("bug_in_a_scheduled_task")).contains("failed at 5 s", "expected: <1> but was: <2>");
        assertThat(reports.get("assertion_in_an_unread_future")).contains("expected: <1> but was: <2>");
        assertThat(reports.get("exception_in_a_thread"))
                .contains("the thread \"parser\" of app failed: java.lang.NumberFormatException");
    }

    @Test
    void a_static_field_through_which_nodes_share_state_fails_the_test() {
        assertThat(reports.get("state_in_a_singleton")).contains("example.Faulty.ORDERS", "nodeWithFreshClasses");
        assertThat(reports.values()).anyMatch(report -> report.contains("example.InheritedState.ORDERS"));
    }

    @Test
    void a_library_for_fresh_classes_must_exist() {
        assertThat(reports.get("misspelled_library")).contains("there is no package \"org.h3\"");
    }

    @Test
    void a_run_that_is_stuck_ends_and_says_where_its_threads_wait() {
        assertThat(reports.get("monitor_that_is_never_released"))
                .contains("the test method has waited for 10 minutes")
                .containsPattern("the thread \"app\" of app waits at example\\.Faulty");
    }

    @Test
    void the_search_takes_a_replica_away_for_good() {
        assertThat(reports.get("needs_all_replicas")).contains("+forever", "except the loss of");
    }

    @Test
    void the_attribute_needs_the_agent() throws IOException, InterruptedException {
        assertThat(run(List.of(), "Faulty#check_then_act")).contains("a simulation test needs Starling's agent");
    }
}

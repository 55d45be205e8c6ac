package dev.starling.junit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.junit.agent.Agent;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the package {@code example} in JVMs with and without the agent, and checks what a user sees. */
@Tag("system")
class AgentTest {
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    @TempDir
    private static Path folder;

    private static String withAgent;
    private static String withoutAgent;

    /** A JVM with the agent that begins with seed 2, fails on escapes, and has no provider for SLF4J. */
    private static String second;

    /** A replay with the agent that does not capture log lines. */
    private static String uncaptured;

    @BeforeAll
    static void runExamples() throws IOException, InterruptedException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", Agent.class.getName());
        manifest.getMainAttributes().putValue("Can-Retransform-Classes", "true");
        Path jar = folder.resolve("agent.jar");
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        String agent = "-javaagent:" + jar;
        String withoutLogback = Stream.of(CLASS_PATH.split(File.pathSeparator))
                .filter(entry -> !entry.contains("logback-"))
                .collect(Collectors.joining(File.pathSeparator));

        withAgent = run(
                List.of(agent, "-cp", CLASS_PATH, "-Xverify:all", "-Dstarling.escapes=warn"), "Redirected", "Reported");
        withoutAgent =
                run(List.of("-cp", CLASS_PATH), "Redirected#peers_connect", "Reported#logs", "Reported#diverges");
        uncaptured = run(
                List.of(agent, "-cp", CLASS_PATH, "-Dstarling.replay=1,none", "-Dstarling.capture-logs=false"),
                "Reported#logs");
        second = run(List.of(agent, "-cp", withoutLogback, "-Dstarling.first-seed=2"), "Redirected", "Reported");
    }

    private static String run(List<String> options, String... tests) throws IOException, InterruptedException {
        Path reports = Files.createTempDirectory(folder, "reports");
        Path output = reports.resolve("output");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Dstarling.simulate-threads=false",
                "-Dstarling.seeds=2",
                "-Dstarling.threads=2",
                "-Dstarling.reports=" + reports));
        command.addAll(options);
        command.add(example.Main.class.getName());
        command.addAll(List.of(tests));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(5, TimeUnit.MINUTES))
                    .as("the JVM has ended")
                    .isTrue();
            assertThat(process.exitValue()).as(Files.readString(output)).isZero();
            return Files.readString(output);
        } finally {
            process.destroyForcibly();
        }
    }

    /** Returns the rest of the lines with a prefix, which must all be equal. */
    private static String value(String output, String prefix) {
        List<String> lines = output.lines()
                .filter(line -> line.startsWith(prefix))
                .distinct()
                .toList();
        assertThat(lines).as(output).hasSize(1);
        return lines.getFirst().substring(prefix.length());
    }

    private static Map<String, String> failures(String output) {
        return Stream.of(output.split("\nFAILED "))
                .skip(1)
                .collect(Collectors.toMap(report -> report.split("\\W")[0], report -> report));
    }

    @Test
    void ordinary_java_follows_the_node_and_is_not_reported() {
        assertThat(failures(withAgent)).containsOnlyKeys("logs", "diverges");
        assertThat(failures(second)).containsOnlyKeys("logs", "diverges", "escapes");
    }

    @Test
    void a_seed_has_the_same_random_values_in_another_jvm_and_other_seeds_do_not() {
        assertThat(value(second, "values of 2: ")).isEqualTo(value(withAgent, "values of 2: "));
        assertThat(value(second, "constants: ")).isEqualTo(value(withAgent, "constants: "));
        assertThat(value(second, "outside: ")).isNotEqualTo(value(withAgent, "outside: "));
        assertThat(value(second, "values of 2: ").split(","))
                .doesNotContain(value(second, "values of 3: ").split(","));
    }

    @Test
    void the_agent_does_not_change_the_trace_of_code_that_uses_the_world() {
        assertThat(value(withAgent, "trace of 2: ")).isEqualTo(value(withoutAgent, "trace of 2: "));
    }

    @Test
    void escapes_are_reported_once_with_their_locations() {
        assertThat(withAgent).containsOnlyOnce("NOT SIMULATED");
        for (String kind : List.of("JDK timer", "real thread", "wait in real time", "real file", "real socket")) {
            String line = kind + " at example\\.Reported\\S+\\(Reported\\.java:\\d+\\)";
            assertThat(withAgent).containsPattern(line);
            assertThat(failures(second).get("escapes")).containsPattern(line);
        }
    }

    @Test
    void a_missing_agent_is_mentioned_once() {
        assertThat(withoutAgent).containsOnlyOnce("agent is not loaded");
        assertThat(withAgent).doesNotContain("agent is not loaded");
    }

    @Test
    void log_lines_are_in_the_report_and_on_the_page_but_not_on_the_console() {
        for (String output : List.of(withAgent, withoutAgent, second)) {
            String report = failures(output).get("logs");
            for (String line : List.of("from SLF4J", "from the fluent API", "from System.Logger", "from JUL")) {
                assertThat(output).containsOnlyOnce(line).doesNotContain("below the level");
                assertThat(report)
                        .containsPattern("7\\.000 s  alice: .*" + line)
                        .containsSubsequence(line, "from Starling");
                assertThat(Path.of(URI.create(value(report, "Page: "))))
                        .content()
                        .contains(line);
            }
        }
    }

    @Test
    void every_overload_of_slf4j_is_formatted_as_without_the_agent() {
        for (String output : List.of(withAgent, withoutAgent, second)) {
            assertThat(failures(output).get("logs"))
                    .contains("plain 0", "plain [a, b]", "plain 123", "marked 0", "marked [a, b]", "marked 123");
        }
    }

    @Test
    void log_lines_stay_on_the_console_on_request() {
        for (String line : List.of("from SLF4J", "from the fluent API", "from System.Logger", "from JUL")) {
            assertThat(uncaptured).containsOnlyOnce(line);
            assertThat(failures(uncaptured).get("logs")).doesNotContain(line);
        }
    }

    @Test
    void lines_from_outside_a_run_reach_the_console_through_the_filters_of_the_application() {
        for (String output : List.of(withAgent, withoutAgent)) {
            for (String logger : List.of("SLF4J", "System.Logger", "JUL", "System.err")) {
                assertThat(output).containsOnlyOnce(logger + " after the runs");
            }
            assertThat(output).containsOnlyOnce("passes the filter").doesNotContain("fails the filter");
        }
    }

    @Test
    void a_divergence_names_the_node_and_the_location() {
        assertThat(failures(withoutAgent).get("diverges"))
                .containsPattern("first run .* on alice, scheduled at Reported\\.java:\\d+");
    }
}

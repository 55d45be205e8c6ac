package dev.starling.study.testbed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.starling.cli.Cli;
import dev.starling.cli.Cli.Result;
import dev.starling.cli.Cli.Running;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code starling testbed run}, {@code replay} and {@code scenarios}. */
@Timeout(60)
class ScenarioCommandsTest {
    @TempDir
    private Path folder;

    private Path file(String name, String... lines) throws IOException {
        return Files.write(folder.resolve(name), List.of(lines));
    }

    @Test
    void a_scenario_that_holds_ends_well() {
        Result result = new Cli().call("testbed", "run", "one-bad-link", "--simulated", "--json");
        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.lines()).filteredOn(line -> line.contains("\"step\"")).hasSize(4);
        assertThat(result.lines())
                .filteredOn(line -> line.contains("\"check\""))
                .hasSize(5);
        assertThat(result.lines().getLast()).contains("\"event\":\"summary\"", "\"held\":true", "\"traceHash\":\"");
    }

    @Test
    void a_demonstration_with_a_world_of_its_own_warns_of_nothing() {
        Result result = new Cli().call("testbed", "run", "lesson-kademlia");

        assertThat(result.exitCode()).isZero();
        assertThat(result.err()).isEmpty();
    }

    @Test
    void a_check_that_is_broken_is_told_and_the_exit_code_says_so() throws IOException {
        Path file = file(
                "s.yaml",
                "name: s",
                "world: simulated",
                "peers: 3",
                "event:",
                "- {at: 1s, do: kill 0}",
                "checks: {peers: 3}");
        Result result = new Cli().call("testbed", "run", file.toString());
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.out()).contains("failed", "peers: 2, expected 3", "some checks failed");
    }

    @Test
    void an_answer_that_is_not_as_expected_is_told_too() throws IOException {
        Path file = file(
                "s.yaml",
                "name: s",
                "world: simulated",
                "peers: 3",
                "event:",
                "- {at: 1s, do: kill 9}",
                "- {at: 1s, do: kill 8, expect: {ok: false}}");
        Result result = new Cli().call("testbed", "run", file.toString(), "--json");
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.lines().get(0))
                .contains(
                        "kill 9",
                        "\"met\":false",
                        "\"unmet\":\"the command was refused, but the scenario expects it to succeed\"");
        assertThat(result.lines().get(1)).contains("kill 8", "\"met\":true");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Symbolic links need a privilege on Windows.")
    void a_recording_does_not_go_over_the_scenario_that_it_is_of() throws IOException {
        Path file = file("s.yaml", "name: s", "world: simulated", "peers: 2");
        Path link = Files.createSymbolicLink(folder.resolve("link"), file);
        Result refused = new Cli().call("testbed", "run", file.toString(), "--record", link.toString());
        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.err()).contains("is the scenario itself, which would be lost; name another file");
        assertThat(file).content().startsWith("name: s");
        assertThat(new Cli()
                        .call("testbed", "--once", "--trace", "x", "--record", "x")
                        .err())
                .contains("--trace and --record name the same file, x");
    }

    @Test
    void a_recording_and_a_scenario_are_told_apart() throws IOException {
        Path scenario = file("s.yaml", "name: s", "world: simulated", "peers: 2", "checks: {peers: 2}");
        Path recording = folder.resolve("r.jsonl");
        assertThat(new Cli()
                        .call("testbed", "run", scenario.toString(), "--record", recording.toString())
                        .exitCode())
                .isZero();
        assertThat(new Cli().call("testbed", "run", recording.toString()).err())
                .contains("it is a recording; replay it with starling testbed replay");
        assertThat(new Cli().call("testbed", "replay", scenario.toString()).err())
                .contains(
                        "s.yaml is not a recording made with --record; to play a scenario, use 'starling testbed run'");
    }

    @Test
    void what_is_recorded_replays_exactly() throws IOException {
        Path file = folder.resolve("run.jsonl");
        Result recorded = new Cli()
                .reads("cut 0 1\nping 0 1\nadd\nquit\n")
                .call("testbed", "--simulated", "--peers", "3", "--transport", "tcp", "--record", file.toString());
        assertThat(recorded.exitCode()).as(recorded.err()).isZero();
        Result again = new Cli().call("testbed", "replay", file.toString(), "--json");
        assertThat(again.exitCode()).as(again.err()).isZero();
        assertThat(again.lines().getLast()).contains("\"exact\":true");
        List<String> lines = Files.readAllLines(file);
        Files.write(
                file,
                lines.stream().filter(line -> !line.contains("\"do\":\"add\"")).toList());
        Result changed = new Cli().call("testbed", "replay", file.toString());
        assertThat(changed.exitCode()).isEqualTo(1);
        assertThat(changed.out()).contains("not the same");
    }

    @Test
    @Tag("large")
    void a_run_that_records_some_of_its_traces_replays_exactly() {
        String file = folder.resolve("run.jsonl").toString();
        new Cli()
                .call(
                        "testbed",
                        "--simulated",
                        "--once",
                        "--peers",
                        "6",
                        "--transport",
                        "tcp",
                        "--trace-rate",
                        "0.1",
                        "--record",
                        file);
        Result again = new Cli().call("testbed", "replay", file, "--json");
        assertThat(again.lines().getLast()).as(again.err()).contains("\"exact\":true");
    }

    @Test
    void a_recording_that_is_ended_by_ctrl_c_has_its_end() throws Exception {
        Path file = folder.resolve("run.jsonl");
        Running up = new Cli()
                .reads("cut 0 1\n")
                .start("testbed", "--simulated", "--no-page", "--peers", "3", "--record", file.toString());
        up.until("cut the link between 0 and 1");
        assertThat(up.stop().exitCode()).isEqualTo(130);
        Result again = new Cli().call("testbed", "replay", file.toString(), "--json");
        assertThat(again.lines().getLast()).as(again.err()).contains("\"exact\":true");
    }

    @Test
    @Tag("large")
    void a_recording_is_read_as_it_was_saved_and_as_far_as_it_was_written() throws IOException {
        Path file = folder.resolve("run.jsonl");
        new Cli().call("testbed", "run", "slow-peer", "--record", file.toString());
        String text = Files.readString(file);
        Files.write(file, ('\ufeff' + text).getBytes(StandardCharsets.UTF_8));
        Result marked = new Cli().call("testbed", "replay", file.toString(), "--json");
        assertThat(marked.lines().getLast()).as(marked.err()).contains("\"exact\":true");
        Files.writeString(file, text.substring(0, text.lastIndexOf("traceHash")));
        Result torn = new Cli().call("testbed", "replay", file.toString());
        assertThat(torn.exitCode()).as(torn.err()).isZero();
        assertThat(torn.err()).contains("the last line of", "is truncated");
    }

    @Test
    @Tag("large")
    void a_recorded_scenario_replays_exactly() {
        Path file = folder.resolve("run.jsonl");
        Result recorded =
                new Cli().call("testbed", "run", "slow-peer", "--seed", "9", "--record", file.toString(), "--json");
        assertThat(recorded.exitCode()).as(recorded.err()).isZero();
        assertThat(recorded.lines().getLast()).contains("\"seed\":9");
        Result again = new Cli().call("testbed", "replay", file.toString(), "--json");
        assertThat(again.lines().getLast()).contains("\"exact\":true");
    }

    @Test
    void the_library_is_listed() {
        Result result = new Cli().call("testbed", "scenarios", "--json");
        assertThat(result.exitCode()).isZero();
        assertThat(result.lines()).hasSizeGreaterThanOrEqualTo(10).allMatch(line -> line.contains("\"about\":\""));
    }

    @ParameterizedTest
    @CsvSource({
        "run,,2,run needs a scenario",
        "replay,,2,replay needs a file",
        "dance,,2,there is no action \"dance\"",
        "run,nosuch.yaml,1,no such file",
        "run,nosuch,1,there is no scenario and no file",
        "replay,nosuch.jsonl,1,no such file"
    })
    void what_cannot_be_is_explained(String action, String file, int exitCode, String why) {
        Result result = file == null ? new Cli().call("testbed", action) : new Cli().call("testbed", action, file);
        assertThat(result.exitCode()).isEqualTo(exitCode);
        assertThat(result.err()).contains(why).doesNotContain("Exception");
    }

    @Test
    void options_that_the_file_decides_are_refused() {
        Result result = new Cli().call("testbed", "run", "ring", "--peers", "3");
        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains("--peers cannot be combined with run");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "run ring --trace t.jsonl",
                "run ring --otlp http://127.0.0.1:1",
                "run ring --trace-rate 0.5",
                "run ring --port 0",
                "replay run.jsonl --record again.jsonl",
                "replay run.jsonl --seed 5",
                "scenarios --seed 5",
                "compare --record run.jsonl",
                "trace --simulated",
                "--page http://127.0.0.1:1"
            })
    void options_that_an_action_does_not_use_are_refused(String line) {
        String[] words = ("testbed " + line).strip().split("\\s+");
        Result result = new Cli().call(words);
        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).containsAnyOf(" cannot be combined with ", "--page requires snapshot or trace");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5000})
    void a_comparison_has_the_limits_of_real_peers_although_simulated_ones_are_configured(int peers)
            throws IOException {
        file("config.toml", "[testbed]", "simulated = true", "peers = " + peers);
        Result result = new Cli().variable("STARLING_HOME", folder.toString()).call("testbed", "compare");
        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err())
                .contains("--peers takes 2 to 1000", "not " + peers)
                .doesNotContain("--simulated");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "it has no limit on open files")
    void a_comparison_that_needs_too_many_open_files_is_refused() {
        UnixOperatingSystemMXBean system = (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        assumeTrue(system.getMaxFileDescriptorCount() < 1_000_000, "the limit allows 1,000 fully linked peers");
        Result result = new Cli().call("testbed", "compare", "--peers", "1000", "--topology", "full");
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err())
                .contains(
                        "a testbed of 1000 peers in the topology full needs about 1000100 open files",
                        "or use the topology random:3");
    }

    @Test
    void more_peers_than_there_are_sockets_for_are_refused() throws IOException {
        Path file = file("many.yaml", "name: many", "peers: 10000", "topology: ring");
        Result result = new Cli().call("testbed", "run", file.toString());
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err())
                .contains(
                        "on real sockets can have at most 1000 peers, not 10000; add --simulated, which allows 10000");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "testbed --overlay plumtree --peers 6 --simulated --rounds 3 --kill 2 --kill-at 2",
                "testbed run lesson-tree"
            })
    void overlays_and_demonstrations_replay_exactly(String command) {
        Path file = folder.resolve("run.jsonl");
        Result recorded = new Cli()
                .call(Stream.concat(Stream.of(command.split(" ", -1)), Stream.of("--record", file.toString()))
                        .toArray(String[]::new));
        assertThat(recorded.exitCode()).as(recorded.err()).isZero();

        Result again = new Cli().call("testbed", "replay", file.toString(), "--json");

        assertThat(again.lines().getLast()).as(again.err()).contains("\"exact\":true");
    }

    @Test
    void a_network_that_exceeds_the_heap_is_refused_at_once() {
        Result result = new Cli().call("testbed", "--simulated", "--peers", "10000", "--topology", "full");

        assertThat(result.exitCode()).isEqualTo(3);
        assertThat(result.err()).contains("MiB of memory for its 49995000 links", "the topology random:3");
    }
}

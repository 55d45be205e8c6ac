package dev.starling.testbed.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.testbed.MainJob;
import dev.starling.testbed.SimulatedRun;
import dev.starling.testbed.Topology;
import dev.starling.testbed.demo.DemoKind;
import dev.starling.testbed.live.PeersProtocol;
import dev.starling.testbed.observe.Observation;
import dev.starling.testbed.overlay.OverlayKind;
import dev.starling.testbed.overlay.OverlayProtocol;
import dev.starling.testbed.overlay.OverlaySettings;
import dev.starling.testbed.run.Protocol;
import dev.starling.testbed.run.Scenario;
import dev.starling.testbed.run.Setup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A recording is made again with the same outcome, to the last datagram. */
class ReplayTest {
    private record Recorded(List<String> lines, List<Observation> traffic) {}

    static Stream<Protocol> protocolsWithoutDefaults() {
        return Stream.of(
                new PeersProtocol(
                        MainJob.Transport.TCP, Topology.parse("ring"), Duration.ofSeconds(7), /* banks= */ false),
                new OverlayProtocol(OverlayKind.GNUTELLA, OverlaySettings.GnutellaVersion.parse("0.6")),
                DemoKind.parse("tree"));
    }

    @ParameterizedTest
    @MethodSource("protocolsWithoutDefaults")
    void the_header_keeps_every_setting(Protocol protocol) {
        Setup.Links links = new Setup.Links(Duration.ofMillis(3), Duration.ofMillis(9), 0.25, "srp-30", 64_000);
        Setup setup = new Setup(protocol, 9, 17, /* simulated= */ true, links, 0.5);

        assertThat(Recording.parse(List.of(Recording.head(setup))).setup()).isEqualTo(setup);
    }

    private static Recorded record(MainJob.Transport transport) {
        Protocol protocol =
                new PeersProtocol(transport, Topology.parse("random:2"), Duration.ofSeconds(5), /* banks= */ true);
        Setup.Links links = new Setup.Links(Duration.ofMillis(10), Duration.ofMillis(90), 0.01, "none", 0);
        try (SimulatedRun testbed =
                SimulatedRun.start(Scenario.test(new Setup(protocol, 8, 5, /* simulated= */ true, links, 1)))) {
            testbed.run().watch();
            testbed.run().skipAll();
            for (String line : List.of(
                    "speed 100",
                    "cut 0 1",
                    "add",
                    "pause",
                    "step 700ms",
                    "loss 0.1",
                    "resume",
                    "kill 2",
                    "partition 0-1 | 4-7",
                    "heal")) {
                assertThat(testbed.obey(line).ok()).as(line).isTrue();
            }
            testbed.obey("publish 0 the  end");
            return new Recorded(
                    new ArrayList<>(Recording.of(testbed.run()).lines().toList()), traffic(testbed));
        }
    }

    private static List<Observation> traffic(SimulatedRun run) {
        return run.observations().stream()
                .filter(each -> each instanceof Observation.Sent
                        || each instanceof Observation.Received
                        || each instanceof Observation.Lost
                        || each instanceof Observation.Delivered)
                .toList();
    }

    @ParameterizedTest
    @EnumSource(MainJob.Transport.class)
    @Tag("large")
    void a_replay_is_the_same_event_by_event_however_time_was_stretched(MainJob.Transport transport) {
        Recorded recorded = record(transport);

        try (SimulatedRun replay = SimulatedRun.play(Recording.parse(recorded.lines()))) {
            assertThat(replay.run().script().held()).isTrue();
            assertThat(traffic(replay)).hasSizeGreaterThan(500).isEqualTo(recorded.traffic());
            assertThat(replay.steps())
                    .hasSize(10)
                    .allMatch(step -> step.answer().ok());
        }
    }

    @Test
    @Tag("large")
    void the_last_command_of_a_recording_without_an_end_is_completed() {
        List<String> lines = record(MainJob.Transport.TCP).lines();
        lines.removeLast();

        try (SimulatedRun replay = SimulatedRun.play(Recording.parse(lines))) {
            assertThat(replay.steps())
                    .hasSize(10)
                    .allMatch(step -> step.answer().ok());
        }
    }

    private static Scenario parse(String... commands) {
        String head = """
                {"starling":"recording","version":1,"world":"simulated","transport":"tcp","peers":3,"topology":"ring","seed":-7}""";
        return Recording.parse(
                Stream.concat(Stream.of(head), Stream.of(commands)).toList());
    }

    @Test
    void a_replay_ends_where_its_recording_does_even_within_a_command() {
        Scenario scenario = parse("""
                {"atNs":5000000000,"do":"ping 0 1"}""", """
                {"endNs":5001000000,"traceHash":"0"}""");

        try (SimulatedRun replay = SimulatedRun.play(scenario)) {
            assertThat(replay.world().elapsed()).isEqualTo(Duration.ofMillis(5001));
            assertThat(replay.steps().getFirst().answer().text())
                    .startsWith("the recording ended during the command \"");
        }
    }

    @Test
    void the_time_commands_of_a_recording_are_skipped() {
        assertThat(parse("{\"atNs\":1,\"do\":\"pause\"}", "", "{\"atNs\":1,\"do\":\"add\"}")
                        .steps())
                .map(Scenario.Step::line)
                .containsExactly("add");
    }

    @Test
    void a_recording_names_the_command_that_starts_its_run() {
        assertThat(parse().commandLine())
                .isEqualTo("./starling testbed --simulated --seed -7 --peers 3 --topology ring --transport tcp");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{}", "{\"starling\":\"recording\",\"version\":9}", "nonsense"})
    void what_is_no_recording_is_refused(String head) {
        assertThatThrownBy(() -> Recording.parse(List.of(head))).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void times_that_go_backwards_are_refused_with_their_line() {
        assertThatThrownBy(() -> parse("{\"atNs\":5,\"do\":\"add\"}", "{\"atNs\":-1,\"do\":\"heal\"}"))
                .hasMessageContaining("line 3 of the recording is at -1 ns");
    }
}

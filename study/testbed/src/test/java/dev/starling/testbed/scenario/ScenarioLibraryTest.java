package dev.starling.testbed.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.World;
import dev.starling.testbed.MainJob;
import dev.starling.testbed.Progress;
import dev.starling.testbed.overlay.OverlayRound;
import dev.starling.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each scenario that comes with Starling does in virtual time what it says. */
class ScenarioLibraryTest {
    static Stream<String> names() {
        return ScenarioLibrary.NAMES.stream().limit(Tier.count(5, ScenarioLibrary.NAMES.size()));
    }

    @ParameterizedTest
    @MethodSource("names")
    @Tag("large")
    void a_scenario_of_the_library_holds(String name) {
        Scenario scenario = ScenarioFile.parse(ScenarioLibrary.text(name).orElseThrow());
        assertThat(scenario.name()).isEqualTo(name);
        assertThat(scenario.checks()).isNotEmpty();
        try (World world = ScenarioRun.world(scenario)) {
            ScenarioRun.Result result =
                    ScenarioRun.run(scenario, world, Progress.NONE, () -> {}, (at, control) -> {}, step -> {});
            assertThat(result.held())
                    .as("%s\n%s\n%s", result.started(), result.steps(), result.verdicts())
                    .isTrue();
        }
    }

    @Test
    void lessons_say_in_words_what_is_to_be_done_and_what_was_to_be_seen() {
        List<Scenario> lessons = ScenarioLibrary.NAMES.stream()
                .map(name -> ScenarioFile.parse(ScenarioLibrary.text(name).orElseThrow()))
                .filter(Scenario::lesson)
                .toList();
        assertThat(lessons)
                .hasSize(5)
                .allSatisfy(lesson -> assertThat(lesson.events())
                        .allSatisfy(event -> assertThat(List.of(event.press(), event.say(), event.see()))
                                .doesNotContain("")));
        OverlayScenario server =
                OverlayScenario.parse(ScenarioLibrary.text("lesson-server").orElseThrow());
        assertThat(server.events())
                .allSatisfy(event -> assertThat(List.of(event.press(), event.say(), event.see()))
                        .doesNotContain(""));
    }

    static Stream<String> overlays() {
        return ScenarioLibrary.OVERLAYS.stream();
    }

    @ParameterizedTest
    @MethodSource("overlays")
    @Tag("slow")
    void a_scenario_of_an_overlay_holds(String name) {
        OverlayScenario scenario =
                OverlayScenario.parse(ScenarioLibrary.text(name).orElseThrow());
        assertThat(scenario.name()).isEqualTo(name);
        assertThat(scenario.checks()).isNotEmpty();
        try (World world = MainJob.simulatedWorld(scenario.seed())) {
            List<OverlayRound> rounds = new ArrayList<>();
            OverlayScenarioRun.Result result =
                    OverlayScenarioRun.run(scenario, world, Progress.NONE, () -> {}, new OverlayScenarioRun.Listener() {
                        @Override
                        public void happened(OverlayScenario.Event event, String what) {}

                        @Override
                        public void round(OverlayRound round) {
                            rounds.add(round);
                        }
                    });
            assertThat(result.held())
                    .as("%s\n%s\n%s", result.started(), result.verdicts(), rounds)
                    .isTrue();
        }
    }

    @Test
    void a_ring_heals_after_a_ping_across_the_cut() {
        Scenario scenario = ScenarioFile.parse("""
                name: heal
                about: A ring is healed after a ping across the cut.
                peers: 4
                topology: ring
                event:
                  - {at: 1s, do: partition 0-1 | 2-3}
                  - {at: 2s, do: ping 0 2, expect: {answered: false}}
                  - {at: 6s, do: heal}
                  - {at: 25s, do: publish 1 hi, expect: {received: 3}}
                checks: {parts: 1}
                """);
        try (World world = ScenarioRun.world(scenario)) {
            ScenarioRun.Result result =
                    ScenarioRun.run(scenario, world, Progress.NONE, () -> {}, (at, control) -> {}, step -> {});
            assertThat(result.held())
                    .as("%s\n%s", result.steps(), result.verdicts())
                    .isTrue();
        }
    }
}

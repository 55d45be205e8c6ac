package dev.starling.testbed.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.testbed.SimulatedRun;
import dev.starling.testbed.run.Protocol;
import dev.starling.testbed.run.Scenario;
import dev.starling.testing.Tier;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each scenario that comes with Starling does in virtual time what it says. */
class ScenarioLibraryTest {
    private static Stream<String> namesOf(Protocol.Kind kind) {
        return ScenarioLibrary.all().stream()
                .filter(scenario -> scenario.setup().protocol().kind() == kind)
                .map(Scenario::name);
    }

    static Stream<String> names() {
        return namesOf(Protocol.Kind.PEERS).limit(Tier.count(5, ScenarioLibrary.NAMES.size()));
    }

    private static void assertHolds(Scenario scenario) {
        assertThat(scenario.goal().checks()).isNotEmpty();
        try (SimulatedRun played = SimulatedRun.play(scenario)) {
            assertThat(played.run().script().held())
                    .as("%s\n%s", played.run().script().checks(), played.events())
                    .isTrue();
        }
    }

    @ParameterizedTest
    @MethodSource("names")
    @Tag("large")
    void a_scenario_of_the_library_holds(String name) {
        assertHolds(ScenarioLibrary.named(name).orElseThrow());
    }

    @Test
    void lessons_say_in_words_what_is_to_be_done_and_what_was_to_be_seen() {
        assertThat(ScenarioLibrary.all()).map(Scenario::name).isEqualTo(ScenarioLibrary.NAMES);
        assertThat(ScenarioLibrary.all())
                .filteredOn(scenario -> scenario.mode() == Scenario.Mode.LESSON)
                .hasSize(13)
                .flatMap(Scenario::steps)
                .map(Scenario.Step::captions)
                .allSatisfy(texts -> assertThat(List.of(texts.press(), texts.say(), texts.see()))
                        .doesNotContain(""));
    }

    static Stream<String> overlays() {
        return namesOf(Protocol.Kind.OVERLAY);
    }

    @ParameterizedTest
    @MethodSource("overlays")
    @Tag("slow")
    void a_scenario_of_an_overlay_holds(String name) {
        assertHolds(ScenarioLibrary.named(name).orElseThrow());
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
        assertHolds(scenario);
    }
}

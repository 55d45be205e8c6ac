package dev.starling.testbed.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.testbed.SimulatedRun;
import dev.starling.testbed.overlay.OverlayChecks;
import dev.starling.testbed.overlay.OverlayRound;
import dev.starling.testbed.run.Scenario;
import dev.starling.testbed.run.Script;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A scenario does what its file says, and fails if a check had nothing to check. */
class EmptyScenariosTest {
    private static final String OVERLAY = "overlay: gossip\npeers: 10\nrounds: 2\n";

    private static List<Script.Check> checksOf(String rest) {
        try (SimulatedRun played = SimulatedRun.play(ScenarioFile.parse("name: a\n" + rest))) {
            assertThat(played.run().script().held()).isFalse();
            return played.run().script().checks();
        }
    }

    @Test
    void conditions_of_links_make_a_scenario_simulated() {
        assertThat(ScenarioFile.parse("name: a\nlinks: {loss: 100%}").setup().simulated())
                .isTrue();
        assertThat(ScenarioFile.parse("name: a").setup().simulated()).isFalse();
    }

    @Test
    void an_alias_repeats_the_value_of_its_anchor() {
        Scenario scenario = ScenarioFile.parse("""
                name: a
                event:
                  - {at: 1s, do: &heal partition 0-1 | 2-3}
                  - {at: 2s, do: *heal}
                """);
        assertThat(scenario.steps().getLast().line())
                .isEqualTo(scenario.steps().getFirst().line());
    }

    @Test
    void checks_of_deliveries_and_cuts_fail_if_there_were_none() {
        assertThat(checksOf("peers: 3\nchecks: {delivered-within: 1us, once-only: true, cuts-hold: true, coverage: 1}"))
                .hasSize(4)
                .noneMatch(check -> check.verdict().held());
    }

    @Test
    void a_scenario_fails_if_its_cut_lasts_no_time() {
        assertThat(checksOf("""
                peers: 4
                event:
                  - {at: 1s, do: partition 0-1 | 2-3}
                  - {at: 1s, do: heal}
                checks: {cuts-hold: true}
                """)).map(Script.Check::name).containsExactly("cuts-hold");
    }

    @Test
    void an_event_that_an_overlay_refuses_fails_the_run() {
        assertThat(checksOf(OVERLAY + "event:\n  - {round: 2, do: kill 50}"))
                .map(Script.Check::name)
                .contains("step 1, kill 50");
    }

    @Test
    void an_overlay_has_not_healed_if_nothing_happened_to_it() {
        assertThat(checksOf(OVERLAY + "checks: {healed-within: 5}")).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "peers: 4",
                "peers: 3\nevent: [{at: 1s, do: kill 1}]",
                OVERLAY + "event: [{round: 2, do: kill 5}]",
                "demo: tree\nevent: [{do: settle}]"
            })
    void a_scenario_fails_if_it_checks_nothing(String rest) {
        assertThat(checksOf(rest))
                .filteredOn(check -> !check.verdict().held())
                .map(Script.Check::name)
                .containsExactly("checks");
    }

    @Test
    void a_scenario_fails_if_its_peers_are_not_linked_unless_it_allows_that() {
        String unlinked = "peers: 2\nlinks: {loss: 100%}\nchecks: {peers: 2}\n";

        assertThat(checksOf(unlinked)).map(Script.Check::name).contains("the start");
        try (SimulatedRun played = SimulatedRun.play(ScenarioFile.parse("name: a\nwhole: false\n" + unlinked))) {
            assertThat(played.run().script().held()).isTrue();
        }
    }

    @Test
    void an_overlay_has_not_healed_if_there_was_nothing_to_reach() {
        OverlayRound empty = new OverlayRound(1, 0, "kill 90%", Set.of(), 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0);
        assertThat(OverlayChecks.judge("healed-within", "5", List.of(empty)).held())
                .isFalse();
    }
}

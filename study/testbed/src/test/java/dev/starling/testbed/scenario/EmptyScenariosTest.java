package dev.starling.testbed.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.World;
import dev.starling.testbed.MainJob;
import dev.starling.testbed.Progress;
import dev.starling.testbed.check.Verdict;
import dev.starling.testbed.overlay.OverlayRound;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A scenario does what its file says, and fails if a check had nothing to check. */
class EmptyScenariosTest {
    private static final OverlayScenarioRun.Listener QUIET = new OverlayScenarioRun.Listener() {
        @Override
        public void happened(OverlayScenario.Event event, String what) {}

        @Override
        public void round(OverlayRound round) {}
    };

    private static OverlayScenarioRun.Result runOverlay(String rest) {
        OverlayScenario scenario = OverlayScenario.parse("name: a\noverlay: gossip\npeers: 10\nrounds: 2\n" + rest);
        try (World world = MainJob.simulatedWorld(1)) {
            return OverlayScenarioRun.run(scenario, world, Progress.NONE, () -> {}, QUIET);
        }
    }

    @Test
    void conditions_of_links_make_a_scenario_simulated() {
        assertThat(ScenarioFile.parse("name: a\nlinks: {loss: 100%}").simulated())
                .isTrue();
        assertThat(ScenarioFile.parse("name: a").simulated()).isFalse();
    }

    @Test
    void an_alias_repeats_the_value_of_its_anchor() {
        Scenario scenario = ScenarioFile.parse("""
                name: a
                event:
                  - {at: 1s, do: &heal partition 0-1 | 2-3}
                  - {at: 2s, do: *heal}
                """);
        assertThat(scenario.events().getLast().control())
                .isEqualTo(scenario.events().getFirst().control());
    }

    @Test
    void checks_of_deliveries_and_cuts_fail_if_there_were_none() {
        Scenario scenario = ScenarioFile.parse(
                "name: a\npeers: 3\nchecks: {delivered-within: 1us, once-only: true, cuts-hold: true, coverage: 1}");
        try (World world = ScenarioRun.world(scenario)) {
            ScenarioRun.Result result =
                    ScenarioRun.run(scenario, world, Progress.NONE, () -> {}, (_, _) -> {}, _ -> {});
            assertThat(result.verdicts().values()).hasSize(4).noneMatch(Verdict::held);
        }
    }

    @Test
    void a_scenario_fails_if_it_checks_nothing_or_its_cut_lasts_no_time() {
        String instant = """
                event:
                  - {at: 1s, do: partition 0-1 | 2-3}
                  - {at: 1s, do: heal}
                checks: {cuts-hold: true}
                """;
        for (String rest : List.of("", instant)) {
            Scenario scenario = ScenarioFile.parse("name: a\nworld: simulated\npeers: 4\n" + rest);
            try (World world = ScenarioRun.world(scenario)) {
                ScenarioRun.Result result =
                        ScenarioRun.run(scenario, world, Progress.NONE, () -> {}, (_, _) -> {}, _ -> {});
                assertThat(result.verdicts().values()).singleElement().returns(false, Verdict::held);
            }
        }
    }

    @Test
    void an_event_that_an_overlay_refuses_fails_the_run() {
        OverlayScenarioRun.Result result = runOverlay("event:\n  - {round: 2, do: kill 50}");
        assertThat(result.held()).isFalse();
        assertThat(result.verdicts()).containsKey("round 2, kill 50");
    }

    @Test
    void an_overlay_has_not_healed_if_nothing_happened_to_it() {
        assertThat(runOverlay("checks: {healed-within: 5}").held()).isFalse();
    }

    @Test
    void a_scenario_fails_if_it_has_only_events() {
        Scenario scenario = ScenarioFile.parse("name: a\nworld: simulated\npeers: 3\nevent:\n  - {at: 1s, do: kill 1}");
        try (World world = ScenarioRun.world(scenario)) {
            ScenarioRun.Result result =
                    ScenarioRun.run(scenario, world, Progress.NONE, () -> {}, (_, _) -> {}, _ -> {});
            assertThat(result.verdicts().values()).singleElement().returns(false, Verdict::held);
        }
    }

    @Test
    void an_overlay_or_a_demonstration_fails_if_it_has_only_events() {
        assertThat(runOverlay("event:\n  - {round: 2, do: kill 5}").held()).isFalse();
        DemoScenario demo = new DemoScenario(
                "a", "", "tree", 1, List.of(new DemoScenario.Event("settle", Map.of(), "", "", "", "")));
        assertThat(DemoScenarioRun.run(demo, _ -> {}).get("checks")).returns(false, Verdict::held);
    }

    @Test
    void an_overlay_has_not_healed_if_there_was_nothing_to_reach() {
        OverlayScenario scenario = OverlayScenario.parse("name: a\noverlay: gossip\nchecks: {healed-within: 5}");
        OverlayRound empty = new OverlayRound(1, 0, "kill 90%", 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0);
        assertThat(OverlayScenarioRun.verdicts(scenario, List.of(empty)).values())
                .singleElement()
                .returns(false, Verdict::held);
    }
}

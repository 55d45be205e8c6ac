package dev.starling.testbed.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.testbed.overlay.OverlayKind;
import dev.starling.testbed.overlay.OverlayProtocol;
import dev.starling.testbed.run.Scenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Scenario files of overlays: nothing in them is passed over. */
class OverlayScenarioTest {
    private static final String WHOLE = """
            name: mine
            overlay: gossipsub
            peers: 12
            rounds: 6
            event:
              - {round: 4, do: heal}
              - {round: 2, do: partition 50%}
            checks: {reached-at-last: 1}
            """;

    @Test
    void events_come_in_the_order_of_their_rounds() {
        Scenario scenario = ScenarioFile.parse(WHOLE);
        assertThat(scenario.setup().protocol()).isEqualTo(new OverlayProtocol(OverlayKind.GOSSIPSUB));
        assertThat(scenario.setup().simulated()).isFalse();
        assertThat(scenario.steps()).extracting(Scenario.Step::line).containsExactly("partition 50%", "heal");
    }

    @ParameterizedTest
    @CsvSource({
        "rounds: 6, rounds: 0, must be from 1 to 1000",
        "rounds: 6, turns: 6, there is no key",
        "peers: 12, peers: 2000, must be from 3 to 1000",
        "do: heal, do: sing, there is no",
        "round: 4, round: 7, must be from 1 to 6",
        "reached-at-last: 1, reached-at-last: 7, reached-at-last",
        "reached-at-last: 1, parts: 1, of an overlay",
        "overlay: gossipsub, overlay: swarm, not an overlay"
    })
    void what_makes_no_sense_is_named(String right, String wrong, String why) {
        assertThatThrownBy(() -> ScenarioFile.parse(WHOLE.replace(right, wrong)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(why);
    }
}

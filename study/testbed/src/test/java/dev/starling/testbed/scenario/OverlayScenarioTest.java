package dev.starling.testbed.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.testbed.overlay.OverlayControl;
import dev.starling.testbed.overlay.OverlayKind;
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
        assertThat(OverlayScenario.is(WHOLE)).isTrue();
        OverlayScenario scenario = OverlayScenario.parse(WHOLE);
        assertThat(scenario.overlay()).isEqualTo(OverlayKind.GOSSIPSUB);
        assertThat(scenario.simulated()).isFalse();
        assertThat(scenario.events())
                .extracting(OverlayScenario.Event::control)
                .containsExactly(new OverlayControl.Split(0.5), new OverlayControl.Heal());
    }

    @ParameterizedTest
    @CsvSource({
        "rounds: 6, rounds: 0, must be from 1 to 1000",
        "rounds: 6, turns: 6, there is no key",
        "peers: 12, peers: 2000, must be from 1 to 1000",
        "do: heal, do: sing, there is no",
        "round: 4, round: 7, must be from 1 to 6",
        "reached-at-last: 1, reached-at-last: 7, reached-at-last",
        "reached-at-last: 1, parts: 1, of an overlay",
        "overlay: gossipsub, overlay: swarm, not an overlay"
    })
    void what_makes_no_sense_is_named(String right, String wrong, String why) {
        assertThatThrownBy(() -> OverlayScenario.parse(WHOLE.replace(right, wrong)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(why);
    }
}

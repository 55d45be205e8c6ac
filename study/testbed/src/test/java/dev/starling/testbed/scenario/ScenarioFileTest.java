package dev.starling.testbed.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.testbed.live.PeersProtocol;
import dev.starling.testbed.run.Scenario;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScenarioFileTest {
    @Test
    void events_are_put_in_order_and_it_lasts_two_seconds_longer() {
        Scenario scenario = ScenarioFile.parse("""
                name: two
                peers: 4
                event:
                  - {at: 3s, do: kill 1}
                  - {at: 500ms, do: publish 0 hi, expect: {received: 3}}
                checks: {coverage: 0.5}
                """);
        assertThat(scenario.steps()).extracting(Scenario.Step::line).containsExactly("publish 0 hi", "kill 1");
        assertThat(scenario.steps().getFirst().expect()).containsEntry("received", "3");
        assertThat(scenario.goal().end().time()).isEqualTo(Duration.ofSeconds(5));
        assertThat(scenario.goal().checks()).containsEntry("coverage", "0.5");
        assertThat(scenario.setup().simulated()).isFalse();
    }

    @Test
    void times_and_shares_have_the_forms_that_they_have_everywhere() {
        Scenario scenario = ScenarioFile.parse("""
                name: forms
                world: simulated
                patience: 1.5 s
                lasts: 1000000ms
                links: {loss: 5%}
                event:
                  - {at: 2min, do: loss 5%}
                checks: {delivered-within: 1m, coverage: 90%, once-only: True}
                """);
        assertThat(((PeersProtocol) scenario.setup().protocol()).patience()).isEqualTo(Duration.ofMillis(1500));
        assertThat(scenario.goal().end().time()).isEqualTo(Duration.ofSeconds(1000));
        assertThat(scenario.setup().links().loss()).isEqualTo(0.05);
        assertThat(scenario.steps().getFirst().cue().time()).isEqualTo(Duration.ofMinutes(2));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', textBlock = """
                    'peers: 4' ~ the key "name" must be a text, but is missing
                    'name: 4' ~ the key "name" must be a text, not 4
                    '{name: x, colour: red}' ~ there is no key "colour"; the keys are [about, checks
                    '{name: x, peers: 1}' ~ the key "peers" must be from 2 to 10000, not 1
                    '{name: x, peers: lots}' ~ the key "peers" must be a whole number, not "lots"
                    '{name: x, world: flat}' ~ the key "world" must be "simulated"
                    '{name: x, transport: sctp}' ~ not a transport: "sctp"
                    '{name: x, topology: star}' ~ not a topology: "star"
                    '{name: x, lasts: long}' ~ the key "lasts" is invalid
                    '{name: x, whole: maybe}' ~ the key "whole" must be true or false
                    '{name: x, links: {loss: 3}}' ~ the key "links.loss" is invalid
                    '{name: x, links: {speed: 3}}' ~ there is no key "links.speed"
                    '{name: x, event: [{at: 1s}]}' ~ the key "do" must be a text, but is missing
                    '{name: x, event: [{at: soon, do: add}]}' ~ the key "event.at" is invalid
                    '{name: x, event: [{at: 1s, do: dance}]}' ~ there is no command "dance"
                    '{name: x, event: [{at: 1s, do: loss 0.5}]}' ~ in a simulated scenario only
                    '{name: x, event: [{at: 1s, do: add, show: map}]}' ~ there is no view "map"; the views are [network, spacetime
                    '{name: x, checks: {luck: 1}}' ~ there is no check "luck"
                    '{name: x' ~ not YAML
                    '- 1' ~ a scenario must be a YAML mapping of keys to values
                    '{name: x, lasts: 5}' ~ "5" has no unit; write e.g. 5s or 5ms
                    '{name: x, peers: 4, peers: 5}' ~ duplicate key: peers in line 1
                    '{name: x, links: {latency: 20}}' ~ "20" has no unit
                    '{name: x, seed: 18446744073709551615}' ~ the key "seed" must be a whole number up to 2^63 - 1
                    '{name: x, links: [{loss: 0.5}]}' ~ the key "links" must be a mapping of names to values, such as {loss: 0.05}
                    '{name: x, links: {nat: symmetric}}' ~ the key "links.nat" must be none, wild-2026, srp-30
                    '{name: x, links: {latency: 120ms 20ms}}' ~ a minimum and a maximum such as 20ms 120ms, not "120ms 20ms"
                    '{name: x, links: {kbit-per-second: -5}}' ~ the key "links.kbit-per-second" must be from 1 to
                    '{name: x, event: kill 0}' ~ the key "event" must be a list, such as "- {at: 1s, do: kill 0}"
                    '{name: x, event: [kill 0]}' ~ each item of "event" must look like {at: 1s, do: kill 0}, not "kill 0"
                    '{name: x, event: [{at: 1s, do: add, expect: false}]}' ~ the key "expect" must be a mapping of names to values
                    '{name: x, event: [{at: 1s, do: add, expect: {ok: [1]}}]}' ~ the key "expect.ok" must be a number
                    '{name: x, checks: [parts: 7]}' ~ the key "checks" must be a mapping of names to values, such as {parts: 1}
                    '{name: x, checks: parts 7}' ~ the key "checks" must be a mapping of names to values
                    """)
    void what_is_wrong_is_named(String text, String why) {
        assertThatThrownBy(() -> ScenarioFile.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(why);
    }
}

package dev.starling.testbed.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class ExpectationsTest {
    private static final Answer ANSWER =
            new Answer(true, "ping", Map.of("answered", false, "received", 3), "no answer");

    @Test
    void values_are_compared_and_not_their_spelling() {
        assertThat(Expectations.unmet(ANSWER, Map.of("answered", "False"))).isEmpty();
        assertThat(Expectations.unmet(ANSWER, Map.of("received", "3.0"))).isEmpty();
        assertThat(Expectations.unmet(ANSWER, Map.of("ok", "true"))).isEmpty();
    }

    @Test
    void what_was_expected_is_said_with_what_it_was() {
        assertThat(Expectations.unmet(ANSWER, Map.of("received", "4"))).isEqualTo("expected received 4, not 3");
        assertThat(Expectations.unmet(ANSWER, Map.of("recieved", "3")))
                .isEqualTo("expected recieved 3, but the result has only the fields [answered, ok, received]");
        Answer refused = new Answer(false, "error", Map.of(), "there is no peer 9");
        assertThat(Expectations.unmet(refused, Map.of()))
                .isEqualTo("the command was refused, but the scenario expects it to succeed");
    }
}

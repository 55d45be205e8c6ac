package dev.starling.internal.transfer.wormhole;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.starling.transfer.Code;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CodeTest {
    @Test
    void words_are_those_of_the_pgp_list() {
        Vectors.of("words")
                .forEach(vector -> assertThat(PgpWordList.of(Vectors.bytes(vector.get("bytes"))))
                        .isEqualTo(vector.get("words").asString()));
    }

    @Test
    void a_code_begins_with_a_number_and_has_no_spaces() {
        Vectors.of("codes").forEach(vector -> {
            String text = vector.get("code").asString();
            assertThat(Code.isValid(text))
                    .as(text)
                    .isEqualTo(vector.get("valid").asBoolean());
            if (Code.isValid(text)) {
                assertThat(new Code(text).nameplate())
                        .isEqualTo(vector.get("nameplate").asString());
            }
        });
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Code("crossover"))
                .withMessageContaining("crossover");
    }

    @ParameterizedTest
    @CsvSource({
        "7-crossover-clockwork, 7-crossover-clockwork",
        "7 Crossover  clockwork, 7-crossover-clockwork",
        "7–crossover–clockwork, 7-crossover-clockwork",
        "7-CROSSOVER-CLOCKWORK, 7-crossover-clockwork",
        "7_crossover_clockwork, 7-crossover-clockwork",
        "code: 7-crossover-clockwork, 7-crossover-clockwork",
        "starling get 7-crossover-clockwork, 7-crossover-clockwork",
        "`wormhole receive 7-crossover-clockwork`, 7-crossover-clockwork",
        "Wormhole code is: “7-crossover-clockwork”., 7-crossover-clockwork",
        "<7\u2011crossover\u2011clockwork>\u00a0, 7-crossover-clockwork",
        "7-cross\u00adover-clockwork\u200b, 7-crossover-clockwork",
        "code: 7-My-Secret, 7-My-Secret",
        "7-My-Secret!, 7-My-Secret!",
        "7-My-Secret, 7-My-Secret"
    })
    void people_type_it_in_their_own_ways(String typed, String code) {
        assertThat(Code.parseUserInput("  " + typed + "\n")).isEqualTo(new Code(code));
    }

    @ParameterizedTest
    @CsvSource({
        "7-crossover-clokwork, 7-crossover-clockwork",
        "7-crosover-clockwork, 7-crossover-clockwork",
        "7-crossover-clockwork,",
        "7-my-secret,",
        "7-qqqqq-clockwork,"
    })
    void one_mistyped_word_is_noticed(String typed, String meant) {
        assertThat(new Code(typed).suggestion().map(Code::text).orElse(null)).isEqualTo(meant);
    }

    @Test
    void a_tab_completes_a_word_and_no_attempt_is_spent_where_it_cannot() {
        assertThat(List.of("7-cro\tclo\t", "7-Cro\t-clockwork", "7\tcrossover\tclockwork\t"))
                .map(Code::parseUserInput)
                .containsOnly(new Code("7-crossover-clockwork"));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Code.parseUserInput("7-cro\tcl\t"))
                .withMessageContaining("5 words begin with \"cl\"");
    }
}

package dev.starling.internal.documents.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.document.MalformedUpdate;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class JsonTest {
    @Test
    void numbers_and_the_order_of_keys_are_those_of_javascript() {
        assertThat(Json.parse("[-0, 7.0, 9007199254740992, 1e400, 0.5]"))
                .isEqualTo(List.of(-0.0, 7L, 1L << 53, Double.POSITIVE_INFINITY, 0.5));
        assertThat(Json.write(Json.parse("{\"b\":1,\"10\":2,\"2\":3,\"b\":\"\\ud800\"}")))
                .isEqualTo("{\"2\":3,\"10\":2,\"b\":\"\\ud800\"}");
    }

    @Test
    void keys_and_numbers_may_be_as_long_as_the_text() {
        String key = "k".repeat(100_000);
        assertThat(Json.parse("{\"" + key + "\":1." + "0".repeat(100_000) + "}"))
                .isEqualTo(Map.of(key, 1L));
    }

    @Test
    void json_may_be_as_deep_as_any_other_value() {
        String open = "[".repeat(Values.DEPTH_MAX);
        String close = "]".repeat(Values.DEPTH_MAX);
        assertThat(Json.write(Json.parse(open + "1,[]" + close))).isEqualTo(open + "1,[]" + close);
        for (String inner : List.of("[1]", "[[]]")) {
            assertThatThrownBy(() -> Json.parse(open + inner + close))
                    .isInstanceOf(MalformedUpdate.class)
                    .hasMessageContaining("levels of nesting");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                " ",
                "[",
                "[1,]",
                "[1}",
                "{\"a\"",
                "{\"a\":}",
                "{\"a\":1,}",
                "{a:1}",
                "1 2",
                "01",
                "-01",
                "+1",
                "1.",
                ".5",
                "-",
                "1e",
                "NaN",
                "nul",
                "undefined",
                "'a'",
                "\"\n\"",
                "\"\\x\"",
                "\"\\'\"",
                "\"\\u12\"",
                "\"\\u00\u01411\"",
                "\ufeff1",
                "1//",
                "\f1"
            })
    void text_that_a_browser_would_refuse_is_malformed(String text) {
        assertThatThrownBy(() -> Json.parse(text)).isInstanceOf(MalformedUpdate.class);
    }
}

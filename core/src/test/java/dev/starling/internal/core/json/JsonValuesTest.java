package dev.starling.internal.core.json;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonValuesTest {
    @Test
    void a_message_keeps_its_values_and_the_order_of_its_fields() {
        String text =
                "{\"type\":\"add\",\"id\":null,\"at\":1.5,\"hints\":[{\"port\":4001,\"direct\":true}],\"name\":\"ü\\n🐈\"}";
        assertThat(JsonValues.write(JsonValues.parse(text))).isEqualTo(text);
    }

    @Test
    void whole_numbers_are_longs_as_far_as_a_double_is_exact() {
        assertThat(JsonValues.parse("[7, 7.0, 7e0, 9007199254740991, 1e30]"))
                .isEqualTo(List.of(7L, 7L, 7L, 9007199254740991L, 1e30));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{", "[1,", "{\"a\":}", "{\"a\":1,}", "{} {}", "{}x", "01", "'a'"})
    void invalid_text_has_no_value(String text) {
        assertThat(JsonValues.parse(text)).isNull();
    }

    @Test
    void nesting_is_limited() {
        assertThat(JsonValues.parse("[".repeat(100) + "]".repeat(100))).isNotNull();
        assertThat(JsonValues.parse("[".repeat(101) + "]".repeat(101))).isNull();
    }

    @Test
    void the_deepest_message_can_be_stored_inside_other_values() {
        Object stored = List.of(List.of(JsonValues.parse("[".repeat(100) + "]".repeat(100))));
        assertThat(JsonValues.parseStored(JsonValues.write(stored))).isEqualTo(stored);
    }
}

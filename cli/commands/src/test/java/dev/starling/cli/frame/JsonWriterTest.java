package dev.starling.cli.frame;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.cli.frame.JsonEvent.Inline;
import dev.starling.cli.frame.JsonEvent.Name;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class JsonWriterTest {
    private record Value(Object value) {}

    @Test
    void an_event_is_named_after_its_record_and_has_its_keys_in_order() {
        record FailedUnitEvent(String unit, int attempts, boolean banned) implements JsonEvent {}
        assertThat(new FailedUnitEvent("a", 2, false).toJson())
                .isEqualTo("{\"event\":\"failed-unit\",\"unit\":\"a\",\"attempts\":2,\"banned\":false}");
    }

    @Test
    void an_annotation_or_the_first_component_can_name_the_event() {
        @Name("step")
        record TimedStepEvent(@Name("do") String command) implements JsonEvent {}
        record ChangeEvent(String event, String name) implements JsonEvent {}
        assertThat(new TimedStepEvent("ping").toJson()).isEqualTo("{\"event\":\"step\",\"do\":\"ping\"}");
        assertThat(new ChangeEvent("saved", "a").toJson()).isEqualTo("{\"event\":\"saved\",\"name\":\"a\"}");
    }

    @Test
    void an_empty_optional_omits_its_key_and_null_does_not() {
        assertThat(JsonWriter.line(new Value(Optional.empty()))).isEqualTo("{}");
        assertThat(JsonWriter.line(new Value(Optional.of("")))).isEqualTo("{\"value\":\"\"}");
        assertThat(JsonWriter.line(new Value(null))).isEqualTo("{\"value\":null}");
    }

    @Test
    void numbers_keep_their_type_and_are_null_unless_finite() {
        List<Number> numbers = List.of(1, Long.MAX_VALUE, 1.0, 1e-4, 2e7, Double.NaN, Double.NEGATIVE_INFINITY);
        assertThat(JsonWriter.line(new Value(numbers)))
                .isEqualTo("{\"value\":[1,9223372036854775807,1.0,1.0E-4,2.0E7,null,null]}");
    }

    @Test
    void records_and_maps_are_nested_unless_they_are_inline() {
        record Parts(
                List<FailedEvent> events,
                Map<String, Long> counts,
                @Inline Value first,
                @Inline Optional<Value> absent,
                @Inline Map<String, Long> rest) {}
        Parts parts = new Parts(
                List.of(new FailedEvent("e")), Map.of("a", 1L), new Value(2), Optional.empty(), Map.of("b", 3L));
        assertThat(JsonWriter.line(parts))
                .isEqualTo(
                        "{\"events\":[{\"event\":\"failed\",\"error\":\"e\"}],\"counts\":{\"a\":1},\"value\":2,\"b\":3}");
    }

    @Test
    void terminal_control_characters_are_escaped() {
        assertThat(JsonWriter.line(new Value("\033\n\u202e"))).isEqualTo("{\"value\":\"\\u001B\\n\\u202e\"}");
    }

    @Test
    void a_value_of_another_type_is_refused() {
        assertThatThrownBy(() -> JsonWriter.line(new Value(Path.of("a")))).isInstanceOf(IllegalArgumentException.class);
    }
}

package dev.starling.document;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class UnmodifiableValuesTest {
    @Test
    void stored_lists_and_maps_cannot_be_changed_in_any_copy() {
        Map<String, Object> value = Map.of("tags", List.of("a", "b"));
        Document author = new Document(1);
        author.map("m").set("value", value);
        author.text("t").embed(0, value, Map.of());
        Document reader = new Document(2);
        reader.apply(author.encodeState());

        for (Document copy : List.of(author, reader)) {
            Object embedded = ((Delta.Insert) copy.text("t").toDelta().getFirst()).value();
            for (Object stored : List.of(copy.map("m").get("value"), embedded)) {
                Map<?, ?> map = (Map<?, ?>) stored;
                assertThatThrownBy(map::clear).isInstanceOf(UnsupportedOperationException.class);
                assertThatThrownBy(((List<?>) map.get("tags"))::clear)
                        .isInstanceOf(UnsupportedOperationException.class);
                assertThat(stored).isEqualTo(value);
            }
        }
    }

    @Test
    void a_snapshot_belongs_to_its_caller() {
        Document document = new Document(1);
        document.array("a").push("one");
        document.map("m").set("key", "one");

        document.array("a").toList().clear();
        document.map("m").toMap().clear();

        assertThat(document.array("a").toList()).containsExactly("one");
        assertThat(document.map("m").toMap()).containsEntry("key", "one");
    }
}

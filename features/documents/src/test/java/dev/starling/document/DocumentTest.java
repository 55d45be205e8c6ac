package dev.starling.document;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DocumentTest {
    private final Document ann = new Document(1);
    private final Document ben = new Document(2);

    private static String hex(byte[] bytes) {
        return Bytes.wrap(bytes).hex();
    }

    private void exchange() {
        byte[] lacking = ann.encodeDiff(ben.stateVector());
        ann.apply(ben.encodeDiff(ann.stateVector()));
        ben.apply(lacking);
    }

    /** The example of docs/protocol/documents.md. */
    @Test
    void text_is_written_as_yjs_writes_it() {
        List<String> updates = new ArrayList<>();
        ann.onUpdate((update, origin) -> updates.add(hex(update)));
        ann.text("t").insert(0, "abc");
        ann.text("t").insert(2, "XY");
        assertThat(updates).containsExactly("01010100040101740361626300", "01010103c4010101020258590" + "0");
        assertThat(ann.text("t")).hasToString("abXYc");
    }

    @Test
    void two_who_write_at_one_place_end_with_the_same_text_and_neither_is_torn_apart() {
        ann.text("t").insert(0, "ann");
        ben.text("t").insert(0, "ben");
        exchange();
        assertThat(ann.text("t").toString()).isEqualTo(ben.text("t").toString()).isEqualTo("annben");
    }

    @Test
    void of_two_who_set_a_key_the_higher_client_wins_and_a_deletion_does_not() {
        ann.map("m").set("k", "ann");
        ben.map("m").set("k", "ben");
        exchange();
        assertThat(ann.map("m").get("k")).isEqualTo("ben");
        ann.map("m").delete("k");
        ben.map("m").set("k", 5);
        exchange();
        assertThat(ann.map("m").toMap()).isEqualTo(ben.map("m").toMap()).isEqualTo(Map.of("k", 5L));
    }

    @Test
    void what_comes_too_early_waits_and_is_handed_on_all_the_same() {
        List<byte[]> updates = new ArrayList<>();
        ann.onUpdate((update, origin) -> updates.add(update));
        ann.text("t").insert(0, "one ");
        ann.text("t").insert(4, "two ");
        ann.text("t").insert(8, "three");
        ben.applyPartially(updates.get(2), null);
        ben.applyPartially(updates.get(1), null);
        assertThat(ben.text("t")).hasToString("");
        assertThat(ben.hasPendingUpdates()).isTrue();
        Document cas = new Document(3);
        cas.apply(ben.encodeState());
        cas.apply(updates.get(0));
        assertThat(cas.text("t")).hasToString("one two three");
        ben.apply(updates.get(0));
        assertThat(ben.text("t")).hasToString("one two three");
        assertThat(ben.hasPendingUpdates()).isFalse();
    }

    @Test
    void a_deletion_that_comes_before_what_it_deletes_is_not_lost() {
        List<byte[]> updates = new ArrayList<>();
        ann.onUpdate((update, origin) -> updates.add(update));
        ann.text("t").insert(0, "secret");
        ann.text("t").delete(0, 6);
        ben.apply(updates.get(1));
        ben.apply(updates.get(0));
        assertThat(ben.text("t")).hasToString("");
    }

    @Test
    void formats_hold_where_two_cross() {
        ann.text("t").insert(0, "abcdef");
        exchange();
        ann.text("t").format(0, 4, Map.of("bold", true));
        ben.text("t").insert(6, "!");
        exchange();
        assertThat(ben.text("t").toDelta())
                .containsExactly(new Delta.Insert("abcd", Map.of("bold", true)), new Delta.Insert("ef!", Map.of()));
        ben.text("t").insert(2, "X", Map.of());
        assertThat(ben.text("t").toDelta())
                .containsExactly(
                        new Delta.Insert("ab", Map.of("bold", true)),
                        new Delta.Insert("X"),
                        new Delta.Insert("cd", Map.of("bold", true)),
                        new Delta.Insert("ef!"));
    }

    @Test
    void types_lie_within_types_and_go_with_them() {
        SharedMap task = new SharedMap();
        task.set("title", "write");
        task.set("steps", new SharedArray("think", "type"));
        ann.array("tasks").push(task);
        exchange();
        assertThat(ben.array("tasks").toPlain())
                .isEqualTo(List.of(Map.of("title", "write", "steps", List.of("think", "type"))));
        ben.array("tasks").delete(0, 1);
        task.set("title", "too late");
        exchange();
        assertThat(ann.array("tasks").size()).isZero();
        assertThat(ann.array("tasks").toPlain()).isEqualTo(ben.array("tasks").toPlain());
        assertThatThrownBy(() -> ben.array("tasks").push(task)).hasMessageContaining("already part of a document");
    }

    @Test
    void observers_hear_what_changed_and_where() {
        List<Object> heard = new ArrayList<>();
        SharedArray list = new SharedArray("a", "b", "c");
        ann.map("m").set("list", list);
        ann.map("m").observeDeep(change -> {
            heard.add(change.path());
            heard.add(change.delta());
            heard.add(change.isLocal());
        });
        ann.transact(() -> {
            list.delete(0, 1);
            list.insert(1, List.of("x", "y"));
        });
        assertThat(heard)
                .containsExactly(
                        List.of("list"),
                        List.of(new Delta.Delete(1), new Delta.Retain(1), new Delta.Insert(List.of("x", "y"))),
                        true);
        Map<String, Change.Entry> entries = new HashMap<>();
        ann.map("m").observe(change -> entries.putAll(change.entries()));
        ann.transact(() -> {
            ann.map("m").set("n", 1);
            ann.map("m").set("list", "gone");
        });
        assertThat(entries)
                .containsEntry("n", new Change.Entry(Change.Action.ADDED, null))
                .hasEntrySatisfying("list", entry -> assertThat(entry.action()).isEqualTo(Change.Action.UPDATED));
    }

    @Test
    void an_observer_that_throws_keeps_nobody_from_hearing_and_nothing_from_being_sent() {
        List<byte[]> updates = new ArrayList<>();
        List<String> heard = new ArrayList<>();
        ann.onUpdate((update, origin) -> updates.add(update));
        ann.text("t").observe(change -> {
            throw new IllegalStateException("mine");
        });
        ann.text("t").observe(change -> heard.add(change.target().toString()));
        assertThatThrownBy(() -> ann.text("t").insert(0, "x")).hasMessage("mine");
        assertThat(heard).containsExactly("x");
        assertThat(updates).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "00", "0101010004010174056162", "010101000b01017401", "0101ffffffffffffffffff0100"})
    void broken_updates_are_refused_and_the_document_works_on(String update) {
        ann.text("t").insert(0, "good");
        assertThatThrownBy(() -> ann.apply(Bytes.fromHex(update).toArray())).isInstanceOf(MalformedUpdate.class);
        ann.text("t").insert(4, "!");
        assertThat(ann.text("t")).hasToString("good!");
    }

    @Test
    void one_name_is_one_kind() {
        ann.text("t").insert(0, "x");
        assertThatThrownBy(() -> ann.map("t")).hasMessageContaining("\"t\" is a text already");
        ben.apply(ann.encodeState());
        assertThat(ben.text("t")).as("opened after its content has come").hasToString("x");
    }

    @Test
    void what_is_taken_back_comes_again_beside_what_others_wrote() {
        UndoHistory history = new UndoHistory(ann, List.of(ann.text("t")), UndoHistory.Options.DEFAULT, () -> 0);
        ann.text("t").insert(0, "hello");
        history.startNewStep();
        ann.text("t").delete(1, 3);
        exchange();
        ben.text("t").insert(1, "--");
        exchange();
        assertThat(history.undo()).isTrue();
        assertThat(ann.text("t").toString()).contains("--").hasSize(7);
        assertThat(ann.text("t").toString().replace("--", "")).isEqualTo("hello");
        assertThat(history.undo()).isTrue();
        assertThat(ann.text("t")).hasToString("--");
        assertThat(history.undo()).isFalse();
        assertThat(history.redo()).isTrue();
        exchange();
        assertThat(ben.text("t").toString()).isEqualTo(ann.text("t").toString());
    }

    @Test
    void a_position_at_a_negative_index_is_refused() {
        SharedText text = new Document(1).text("notes");
        text.insert(0, "soup");
        assertThatThrownBy(() -> Position.at(text, -1, false)).isInstanceOf(IndexOutOfBoundsException.class);
    }

    @Test
    void a_cursor_stays_with_its_letter() {
        ann.text("t").insert(0, "hello");
        Position cursor = Position.of(Position.at(ann.text("t"), 2, false).toBytes());
        ann.text("t").insert(0, "oh, ");
        assertThat(cursor.resolve(ann).orElseThrow().index()).isEqualTo(6);
        assertThat(cursor.resolve(ben)).as("nothing of it has come").isEmpty();
    }

    @Test
    void values_are_those_of_javascript() {
        Map<String, Object> value = new LinkedHashMap<>();
        value.put("b", List.of(1, 2.5, true));
        value.put("10", "ten");
        value.put("2", "two");
        ann.map("m").set("v", value);
        ben.apply(ann.encodeState());
        assertThat(ben.map("m").get("v"))
                .asString()
                .as("indices first, as JavaScript orders an object's fields")
                .isEqualTo("{2=two, 10=ten, b=[1, 2.5, true]}");
        assertThatThrownBy(() -> ann.map("m").set("v", new Object())).hasMessageContaining("cannot be in a document");
    }

    @Test
    void an_undo_within_a_transaction_or_an_observer_is_no_new_edit() {
        UndoHistory history = new UndoHistory(ann, List.of(ann.text("t")), UndoHistory.Options.DEFAULT, () -> 0);
        ann.transact(() -> {
            ann.text("t").insert(0, "hello");
            history.undo();
            ann.text("other").insert(0, "after");
        });
        assertThat(history.canUndo()).isFalse();
        ann.transact(history::redo);
        assertThat(ann.text("t")).hasToString("hello");
        ann.text("other").observe(change -> history.undo());
        ann.text("other").insert(0, "!");
        assertThat(history.canUndo()).isFalse();
        assertThat(history.redo()).isTrue();
        exchange();
        assertThat(ben.text("t")).hasToString("hello");
        assertThat(ben.text("other")).hasToString("!after");
    }
}

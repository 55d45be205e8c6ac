package dev.starling.document;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Those who hear of a change may edit; each change is told once, and sent. */
class ObserversTest {
    private final Document ann = new Document(1);
    private final Document ben = new Document(2);
    private final SharedText text = ann.text("t");

    private void answerQuestions() {
        text.observe(change -> {
            if (text.toString().endsWith("?")) {
                ann.transact(() -> {
                    text.delete(text.length() - 1, 1);
                    text.insert(text.length(), "!");
                });
            }
        });
    }

    @Test
    void an_edit_and_what_an_observer_makes_of_it_both_reach_others() {
        ann.onUpdate((update, origin) -> ben.apply(update));
        answerQuestions();
        text.insert(0, "soup?");
        assertThat(ben.text("t")).hasToString("soup!");
        assertThat(ben.hasPendingUpdates()).isFalse();
    }

    @Test
    void a_later_observer_hears_both_changes_as_they_were() {
        answerQuestions();
        List<List<Delta>> heard = new ArrayList<>();
        text.observe(change -> heard.add(change.delta()));
        text.insert(0, "soup?");
        assertThat(heard)
                .containsExactly(
                        List.of(new Delta.Insert("soup?")),
                        List.of(new Delta.Retain(4), new Delta.Delete(1), new Delta.Insert("!")));
    }

    @Test
    void the_same_holds_for_entries() {
        SharedMap map = ann.map("m");
        map.observe(change -> {
            if ("first".equals(map.get("k"))) {
                map.set("k", "second");
            }
        });
        List<Map<String, Change.Entry>> heard = new ArrayList<>();
        map.observe(change -> heard.add(change.entries()));
        map.set("k", "first");
        assertThat(heard)
                .containsExactly(
                        Map.of("k", new Change.Entry(Change.Action.ADDED, null)),
                        Map.of("k", new Change.Entry(Change.Action.UPDATED, "first")));
    }

    @Test
    void whoever_hears_of_an_update_may_edit_too_and_both_formats_have_all() {
        Document cas = new Document(3);
        ann.onUpdate((update, origin) -> {
            ben.apply(update);
            if (text.length() < 3) {
                text.insert(text.length(), "x");
            }
        });
        ann.onUpdateV2((update, origin) -> cas.applyV2(update, null));
        text.insert(0, "a");
        assertThat(ben.text("t")).hasToString("axx");
        assertThat(cas.text("t")).hasToString("axx");
    }

    @Test
    void an_update_within_a_transaction_of_ours_moves_what_is_behind_it() {
        for (int i = 0; i < 100; i++) {
            text.insert(0, "-");
        }
        text.insert(90, "a");
        ben.applyV2(ann.encodeDiffV2(ben.stateVector()), null);
        ben.text("t").insert(0, "12345");
        ann.transact(() -> {
            ann.apply(ben.encodeState());
            text.insert(96, "b");
        });
        assertThat(text.toString().indexOf("ab")).isEqualTo(95);
    }
}

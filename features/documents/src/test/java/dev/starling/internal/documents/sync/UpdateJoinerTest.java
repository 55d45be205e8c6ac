package dev.starling.internal.documents.sync;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.document.Document;
import dev.starling.document.SharedText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class UpdateJoinerTest {
    private final List<byte[]> updates = new ArrayList<>();
    private final Document ann = new Document(4_000_000_000L);

    UpdateJoinerTest() {
        ann.onUpdate((update, origin) -> updates.add(update));
    }

    @Test
    void typed_characters_need_little_more_than_their_text() {
        ann.text("t").insert(0, "[]");
        for (int i = 0; i < 1_000; i++) {
            ann.text("t").insert(1 + i, "x");
        }
        byte[] joined = UpdateJoiner.join(updates);

        Document copy = new Document(2);
        copy.apply(joined);
        assertThat(copy.text("t").toString()).isEqualTo("[" + "x".repeat(1_000) + "]");
        assertThat(joined).hasSizeLessThan(1_100);
    }

    @Test
    void a_character_keeps_its_right_origin_if_another_replica_has_inserted_behind_its_predecessor() {
        Document ben = new Document(2);
        ann.text("t").insert(0, "a");
        ann.text("t").insert(1, "b");
        ben.apply(ann.encodeState());
        ben.text("t").insert(2, "X");
        ann.apply(ben.encodeState());
        ann.text("t").insert(2, "c");

        Document copy = new Document(3);
        copy.apply(UpdateJoiner.join(updates));
        assertThat(copy.text("t").toString()).isEqualTo("abcX");
    }

    @Test
    void any_runs_of_updates_have_the_same_effect_joined_as_one_by_one() {
        SplittableRandom random = new SplittableRandom(1);
        Document ben = new Document(2);
        int[] cursors = new int[2];
        for (int i = 0; i < 3_000; i++) {
            int who = random.nextInt(8) == 0 ? 1 : 0;
            cursors[who] = edit(who == 0 ? ann : ben, cursors[who], random);
            if (random.nextInt(30) == 0) {
                ann.apply(ben.encodeDiff(ann.stateVector()));
                ben.apply(ann.encodeDiff(ben.stateVector()));
            }
        }

        Document single = new Document(3);
        Document joined = new Document(4);
        for (int from = 0, until; from < updates.size(); from = until) {
            until = Math.min(updates.size(), from + 1 + random.nextInt(100));
            updates.subList(from, until).forEach(single::apply);
            joined.apply(UpdateJoiner.join(updates.subList(from, until)));
            assertThat(joined.hasPendingUpdates()).isFalse();
            assertThat(joined.encodeState()).isEqualTo(single.encodeState());
        }
    }

    /** Makes an edit, mostly at the cursor, and returns the new cursor. */
    private static int edit(Document document, int cursor, SplittableRandom random) {
        SharedText text = document.text("t");
        int at = random.nextInt(10) == 0 ? random.nextInt(text.length() + 1) : Math.min(cursor, text.length());
        switch (random.nextInt(12)) {
            case 0 -> document.map("m").set("k" + random.nextInt(3), at);
            case 1 -> text.insert(at, "b", Map.of("bold", true));
            case 2 -> text.delete(Math.max(0, at - 1), Math.min(1, at));
            case 3 ->
                document.transact(() -> {
                    text.insert(at, "r");
                    text.delete(0, 1);
                });
            default -> {
                String typed = List.of("a", "é", "語", "word").get(random.nextInt(4));
                text.insert(at, typed);
                return at + typed.length();
            }
        }
        return at;
    }

    @Test
    void a_character_beyond_the_basic_plane_counts_as_two_clocks() {
        ann.text("t").insert(0, "a");
        ann.text("t").insert(1, "😀");
        ann.text("t").insert(3, "b");
        ann.text("t").delete(3, 1);

        Document copy = new Document(2);
        copy.apply(UpdateJoiner.join(updates));
        assertThat(copy.encodeState()).isEqualTo(ann.encodeState());
    }
}

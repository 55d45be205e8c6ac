package dev.starling.document;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.testing.Allocated;
import dev.starling.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** With enough items for a tree of several levels, an index still means what it means in a plain text or list. */
class LongTextTest {
    private final SplittableRandom random = new SplittableRandom(1);
    private final List<Document> both = List.of(new Document(1), new Document(2));

    private Document whoseTurn(int edit) {
        // They take turns at random, and later in long runs.
        return both.get(edit < 5000 ? random.nextInt(2) : edit / 500 % 2);
    }

    private void connect() {
        for (int i = 0; i < 2; i++) {
            Document other = both.get(1 - i);
            both.get(i).onUpdate((update, origin) -> {
                if (origin == null) {
                    other.apply(update, "other");
                }
            });
        }
    }

    @Test
    void a_text_is_what_its_edits_say() {
        connect();
        StringBuilder plain = new StringBuilder();
        for (int i = 0; i < Tier.count(6_000, 30_000); i++) {
            SharedText text = whoseTurn(i).text("t");
            int at = random.nextInt(plain.length() + 1);
            if (random.nextInt(4) == 0) {
                int count = random.nextInt(1, 9);
                text.delete(at, count);
                plain.delete(at, at + count);
            } else {
                String word = "abé€defgh".substring(random.nextInt(9));
                text.insert(at, word);
                plain.insert(at, word);
            }
        }
        both.forEach(document -> assertThat(document.text("t")).hasToString(plain.toString()));
    }

    @Test
    void and_so_is_a_list() {
        connect();
        List<Object> plain = new ArrayList<>();
        for (int i = 0; i < 6000; i++) {
            SharedArray list = whoseTurn(i).array("a");
            int at = random.nextBoolean() ? plain.size() : random.nextInt(plain.size() + 1);
            if (at + 2 < plain.size() && random.nextInt(3) == 0) {
                list.delete(at, 2);
                plain.subList(at, at + 2).clear();
            } else {
                List<Object> values = List.of((long) i, random.nextInt(5) == 0 ? "v" : (Object) (-1L << (i % 40)));
                list.insert(at, values);
                plain.addAll(at, values);
            }
        }
        both.forEach(document -> assertThat(document.array("a").toList()).isEqualTo(plain));
    }

    @Test
    void deleting_backwards_does_not_copy_the_kept_content_for_each_unit() {
        Document document = new Document(1);
        SharedText text = document.text("t");
        SharedArray list = document.array("a");
        String whole = "abé€defghi".repeat(2_000);
        List<String> letters = List.of(whole.split(""));
        text.insert(0, whole);
        list.insert(0, letters);
        UndoHistory history = new UndoHistory(document, List.of(text, list), UndoHistory.Options.DEFAULT, () -> 0);

        long before = Allocated.bytes();
        for (int at = whole.length() - 1; at >= 0; at--) {
            text.delete(at, 1);
            list.delete(at, 1);
        }

        assertThat(Allocated.bytes() - before).isLessThan(10_000L * whole.length());
        assertThat(history.undo()).isTrue();
        assertThat(text).hasToString(whole);
        assertThat(list.toList()).isEqualTo(letters);
    }
}

package dev.starling.document;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whatever people do, and in whatever order it arrives, all end with the same document. */
class ConvergenceTest {
    private static final int PEOPLE = 4;
    private static final int EDITS = 120;

    private final List<Document> documents = new ArrayList<>();
    private final List<List<byte[]>> inboxes = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
    void all_end_equal(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        for (int i = 0; i < PEOPLE; i++) {
            Document document = new Document(random.nextLong(1L << 32));
            int sender = i;
            document.onUpdate((update, origin) -> {
                if (origin == null) {
                    for (int to = 0; to < PEOPLE; to++) {
                        if (to != sender) {
                            inboxes.get(to).add(update);
                        }
                    }
                }
            });
            documents.add(document);
            inboxes.add(new ArrayList<>());
        }
        for (int i = 0; i < EDITS; i++) {
            edit(documents.get(random.nextInt(PEOPLE)), random);
            deliver(random.nextInt(PEOPLE), random, random.nextInt(4));
        }
        for (int to = 0; to < PEOPLE; to++) {
            deliver(to, random, Integer.MAX_VALUE);
        }
        Document fresh = new Document(5);
        fresh.applyV2(documents.getFirst().encodeStateV2(), null);
        documents.add(fresh);
        for (Document document : documents) {
            assertThat(document.hasPendingUpdates()).isFalse();
            assertThat(document.text("t").toDelta()).isEqualTo(fresh.text("t").toDelta());
            assertThat(document.array("a").toPlain()).isEqualTo(fresh.array("a").toPlain());
            assertThat(document.map("m").toPlain()).isEqualTo(fresh.map("m").toPlain());
            assertThat(document.text("t").length())
                    .as("the length is kept with each change")
                    .isEqualTo(document.text("t").toString().length());
        }
    }

    /** Some of what waits, in any order, some of it twice. */
    private void deliver(int to, SplittableRandom random, int most) {
        List<byte[]> inbox = inboxes.get(to);
        Collections.shuffle(inbox, new Random(random.nextLong()));
        for (int i = 0; i < most && !inbox.isEmpty(); i++) {
            byte[] update = inbox.removeLast();
            documents.get(to).apply(update, "others");
            if (random.nextInt(8) == 0) {
                documents.get(to).apply(update, "others");
            }
        }
    }

    private static void edit(Document document, SplittableRandom random) {
        SharedText text = document.text("t");
        SharedArray array = document.array("a");
        int at = random.nextInt(text.length() + 1);
        switch (random.nextInt(7)) {
            case 0, 1 -> text.insert(at, "abcdef".substring(random.nextInt(6)));
            case 2 -> text.delete(at, random.nextInt(5));
            case 3 -> text.format(at, 1 + random.nextInt(4), Map.of("b", random.nextBoolean() ? "x" : "y"));
            case 4 -> array.insert(random.nextInt(array.size() + 1), List.of(random.nextInt(9), "v"));
            case 5 -> {
                if (array.size() > 1) {
                    array.delete(random.nextInt(array.size() - 1), 1);
                }
            }
            default -> {
                SharedMap inner = new SharedMap();
                inner.set("n", random.nextInt(100));
                document.map("m").set("k" + random.nextInt(3), random.nextBoolean() ? inner : "plain");
            }
        }
    }
}

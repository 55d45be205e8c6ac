package dev.starling.document;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Makes random edits of the text "t", the list "a" with its nested texts, and the map "m". */
final class RandomEdits {
    private static final List<String> ATTRIBUTES = List.of("bold", "italic", "link", "size");

    private final RandomGenerator random;

    RandomEdits(RandomGenerator random) {
        this.random = random;
    }

    void edit(Document document) {
        SharedArray list = document.array("a");
        int at = random.nextInt(list.size() + 1);
        switch (random.nextInt(16)) {
            case 0, 1 -> list.insert(at, List.of(random.nextInt(9), "v"));
            case 2 -> list.push(random.nextBoolean() ? new SharedText("nested") : 5);
            case 3 -> list.delete(at, Math.min(list.size() - at, count()));
            case 4 -> {
                if (at < list.size() && list.get(at) instanceof SharedText nested) {
                    document.transact(() -> {
                        for (int left = random.nextInt(30); left >= 0; left--) {
                            edit(nested);
                        }
                    });
                }
            }
            case 5 -> document.map("m").set("k" + random.nextInt(5), random.nextInt(9));
            case 6 -> document.map("m").delete("k" + random.nextInt(5));
            default -> edit(document.text("t"));
        }
    }

    void edit(SharedText text) {
        int at = random.nextInt(text.length() + 2);
        switch (random.nextInt(10)) {
            case 0, 1 -> text.delete(at, count());
            case 2, 3 ->
                text.format(at, 1 + random.nextInt(random.nextInt(8) == 0 ? text.length() / 2 + 1 : 6), attributes());
            case 4 -> text.insert(at, word(), attributes());
            case 5 -> text.apply(delta(text.length()));
            default -> text.insert(at, word());
        }
    }

    /** Returns a small number, and now and then one that spans several leaves of a tree. */
    private int count() {
        return 1 + random.nextInt(random.nextInt(40) == 0 ? 150 : 3);
    }

    private String word() {
        return "abcdefg".substring(random.nextInt(7));
    }

    private Map<String, @Nullable Object> attributes() {
        Map<String, @Nullable Object> all = new LinkedHashMap<>();
        for (int left = random.nextInt(3); left > 0; left--) {
            Object value = random.nextBoolean() ? true : Map.of("n", random.nextInt(2));
            all.put(ATTRIBUTES.get(random.nextInt(ATTRIBUTES.size())), random.nextInt(3) == 0 ? null : value);
        }
        return all;
    }

    private List<Delta> delta(int length) {
        List<Delta> steps = new ArrayList<>();
        for (int left = 1 + random.nextInt(3); left > 0; left--) {
            steps.add(new Delta.Retain(random.nextInt(length / 3 + 1)));
            steps.add(
                    switch (random.nextInt(3)) {
                        case 0 -> new Delta.Delete(count());
                        case 1 -> new Delta.Retain(random.nextInt(5), attributes());
                        default -> new Delta.Insert(word(), attributes());
                    });
        }
        return steps;
    }
}

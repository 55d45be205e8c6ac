package dev.starling.document;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.starling.testing.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A search in the tree of a list gives the same result as a scan of its items. */
class ItemTreeTest {
    private final Document ann = new Document(1);
    private final Document ben = new Document(2);

    private record Unit(char character, Map<String, @Nullable Object> attributes) {}

    @Seeds(20)
    void the_tree_agrees_with_a_scan_after_local_remote_undone_and_failed_edits(RandomGenerator random) {
        RandomEdits edits = new RandomEdits(random);
        UndoHistory history = new UndoHistory(
                ann, List.of(ann.text("t"), ann.array("a")), UndoHistory.Options.DEFAULT.captureTimeoutMs(0), () -> 0);
        for (int step = 0; step < 1200; step++) {
            switch (random.nextInt(20)) {
                case 0 -> history.undo();
                case 1 -> history.redo();
                case 2 -> ann.apply(ben.encodeDiff(ann.stateVector()));
                case 3 -> ben.apply(ann.encodeDiff(ben.stateVector()));
                case 4 -> fail(ann, () -> repeat(random.nextInt(25), () -> edits.edit(ann)));
                case 5, 6, 7, 8, 9, 10 -> edits.edit(ben);
                default -> edits.edit(ann);
            }
            if (step % 50 == 49) {
                check(ann);
                check(ben);
            }
        }
        assertThat(height(ann.text("t").node)).isGreaterThan(2);
    }

    @Seeds(20)
    void the_deltas_of_long_types_lead_from_each_state_to_the_next(RandomGenerator random) {
        RandomEdits edits = new RandomEdits(random);
        List<Unit> text = new ArrayList<>();
        List<@Nullable Object> list = new ArrayList<>();
        ann.text("t").observe(change -> {
            if (random.nextInt(10) == 0) {
                edits.edit(ann);
            }
        });
        ann.text("t").observe(change -> applyToText(change.delta(), text));
        ann.array("a").observe(change -> applyToList(change.delta(), list));
        for (int step = 0; step < 200; step++) {
            Document author = random.nextBoolean() ? ann : ben;
            author.transact(() -> repeat(1 + random.nextInt(3), () -> edits.edit(author)));
            if (random.nextInt(5) == 0) {
                ann.apply(ben.encodeDiff(ann.stateVector()));
                ben.apply(ann.encodeDiff(ben.stateVector()));
            }
            List<Unit> expected = new ArrayList<>();
            applyToText(ann.text("t").toDelta(), expected);
            assertThat(text).isEqualTo(expected);
            assertThat(list).isEqualTo(ann.array("a").toList());
        }
        assertThat(height(ann.text("t").node)).isGreaterThan(1);
    }

    @Test
    void a_short_list_has_no_tree() {
        for (int i = 0; i < TypeNode.SCANNED_ITEMS_MAX; i++) {
            ann.array("a").insert(0, List.of(i));
        }
        assertThat(ann.array("a").node.tree()).isNull();
    }

    @Test
    void the_tree_shrinks_when_items_merge_or_are_rolled_back() {
        SharedText text = ann.text("t");
        SplittableRandom random = new SplittableRandom(1);
        fail(ann, () -> repeat(2000, () -> text.insert(random.nextInt(text.length() + 1), "x")));
        assertThat(text.node.tree()).isNull();
        text.insert(0, "x".repeat(4000));
        repeat(2000, () -> text.delete(random.nextInt(text.length()), 1));
        assertThat(height(text.node)).isEqualTo(3);
        while (text.length() > 2) {
            text.delete(random.nextInt(text.length()), 1);
            if (text.length() % 200 == 0) {
                check(ann);
            }
        }
        assertThat(height(text.node)).isEqualTo(1);
    }

    @Test
    void more_attributes_than_a_node_remembers_are_found_all_the_same() {
        SharedText text = ann.text("t");
        text.insert(0, "x".repeat(400));
        for (int i = 0; i < 2 * TreeAttributes.IN_FORCE_MAX; i++) {
            text.format(i, 200, Map.of("comment" + i, true));
        }
        check(ann);
        Item last = Objects.requireNonNull(ListSearch.last(text.node));
        assertThat(last.leaf().entering).isNull();
    }

    @Seeds(20)
    void an_undo_restores_a_deleted_text_in_its_order(RandomGenerator random) {
        SharedText nested = new SharedText("");
        ann.array("a").push(nested);
        RandomEdits edits = new RandomEdits(random);
        repeat(200, () -> edits.edit(nested));
        List<Delta> before = nested.toDelta();
        UndoHistory history = new UndoHistory(ann, List.of(ann.array("a")), UndoHistory.Options.DEFAULT, () -> 0);
        ann.array("a").delete(0, 1);
        history.undo();
        ben.apply(ann.encodeState());
        for (Document document : List.of(ann, ben)) {
            assertThat(((SharedText) document.array("a").get(0)).toDelta()).isEqualTo(before);
            check(document);
        }
    }

    private static void repeat(int times, Runnable step) {
        for (int i = 0; i < times; i++) {
            step.run();
        }
    }

    private static void fail(Document document, Runnable edits) {
        assertThatIllegalStateException()
                .isThrownBy(() -> document.transact(() -> {
                    edits.run();
                    throw new IllegalStateException("planned");
                }))
                .withMessage("planned");
    }

    private static int height(TypeNode list) {
        int height = 1;
        for (TreeNode node = Objects.requireNonNull(list.tree()).root(); !node.leaf; node = node.child(0)) {
            height++;
        }
        return height;
    }

    private static void check(Document document) {
        check(document.text("t").node);
        check(document.array("a").node);
        assertThat(document.map("m").size()).isEqualTo(document.map("m").toMap().size());
    }

    private static void check(TypeNode list) {
        List<Object> scanned = new ArrayList<>();
        List<Object> searched = new ArrayList<>();
        Map<String, @Nullable Object> attributes = new LinkedHashMap<>();
        Item last = null;
        long units = 0;
        for (Item item = list.first; item != null; item = item.right) {
            Item live = item;
            while (live != null && live.isDeleted()) {
                live = live.right;
            }
            if (!item.isDeleted() && item.content instanceof ItemContent.Format format) {
                TextAttributes.apply(attributes, format);
            }
            scanned.addAll(List.of(
                    units,
                    Objects.requireNonNullElse(live, "none"),
                    List.copyOf(attributes.entrySet()).toString()));
            searched.addAll(List.of(
                    ListSearch.unitsBefore(item),
                    Objects.requireNonNullElse(ListSearch.liveFrom(item), "none"),
                    List.copyOf(ListSearch.attributesAfter(item).entrySet()).toString()));
            for (long i = 0; item.isVisible() && i < item.length; i++) {
                scanned.add(new ListSearch.Place(item, units));
                searched.add(ListSearch.unit(list, units + i));
            }
            scanned.add(item);
            searched.add(item.client.at(item.client.find(item.end() - 1)));
            if (item.content instanceof ItemContent.Nested nested) {
                check(nested.type);
            }
            units += item.isVisible() ? item.length : 0;
            last = item;
        }
        assertThat(searched).isEqualTo(scanned);
        assertThat(ListSearch.last(list)).isSameAs(last);
        assertThat(list.length).isEqualTo(units);
    }

    private static void applyToText(List<Delta> delta, List<Unit> text) {
        int at = 0;
        for (Delta step : delta) {
            switch (step) {
                case Delta.Delete(long length) ->
                    text.subList(at, at + (int) length).clear();
                case Delta.Insert(Object value, Map<String, @Nullable Object> attributes) -> {
                    for (char character : String.valueOf(value).toCharArray()) {
                        text.add(at++, new Unit(character, attributes));
                    }
                }
                case Delta.Retain(long length, Map<String, @Nullable Object> attributes) -> {
                    for (long left = length; left > 0; left--, at++) {
                        Map<String, @Nullable Object> now = new HashMap<>(text.get(at).attributes);
                        now.putAll(attributes);
                        now.values().removeIf(Objects::isNull);
                        text.set(at, new Unit(text.get(at).character, now));
                    }
                }
            }
        }
    }

    private static void applyToList(List<Delta> delta, List<@Nullable Object> list) {
        int at = 0;
        for (Delta step : delta) {
            switch (step) {
                case Delta.Delete(long length) ->
                    list.subList(at, at + (int) length).clear();
                case Delta.Retain retain -> at += (int) retain.length();
                case Delta.Insert insert -> {
                    List<?> values = (List<?>) Objects.requireNonNull(insert.value());
                    list.addAll(at, values);
                    at += values.size();
                }
            }
        }
    }
}

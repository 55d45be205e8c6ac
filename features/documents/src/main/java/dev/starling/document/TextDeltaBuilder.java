package dev.starling.document;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Computes the delta of a text for one transaction, including changes of formatting. */
final class TextDeltaBuilder {
    private final Transaction transaction;
    private final List<Delta> steps = new ArrayList<>();
    /** The current attributes as they were before the transaction. The next field has them as they are now. */
    private final Map<String, @Nullable Object> before = new LinkedHashMap<>();

    private final Map<String, @Nullable Object> now = new LinkedHashMap<>();

    /** Inserted text with equal attributes that has not been added to the delta yet. */
    private final StringBuilder run = new StringBuilder();

    private Map<String, @Nullable Object> formatsOfRun = Map.of();

    /** The attributes that differ between the two maps. */
    private Map<String, @Nullable Object> changed = Map.of();

    /** The next item, and the number of units that are visible before it. */
    private @Nullable Item next;

    private long index;

    TextDeltaBuilder(Transaction transaction, TypeNode text) {
        this.transaction = transaction;
        next = text.first;
    }

    /** @param touched the items that may have changed, in their order */
    List<Delta> all(List<Item> touched) {
        for (Item item : touched) {
            visitReformattedUntil(item);
            if (next != item) {
                retainUntil(item);
            }
            visit(item);
        }
        visitReformattedUntil(null);
        endRun();
        while (!steps.isEmpty()
                && steps.getLast() instanceof Delta.Retain(long length, Map<String, @Nullable Object> formats)
                && formats.isEmpty()) {
            steps.removeLast();
        }
        return steps;
    }

    /** Visits untouched items for as long as their attributes have changed. */
    private void visitReformattedUntil(@Nullable Item end) {
        while (next != null && next != end && !changed.isEmpty()) {
            visit(next);
        }
    }

    /** Skips untouched items whose attributes are as before. */
    private void retainUntil(Item end) {
        long units = ListSearch.unitsBefore(end) - index;
        if (units > 0) {
            add(new Delta.Retain(units));
            index += units;
        }
        before.clear();
        now.clear();
        if (end.parentType().mayHaveMarkers()) {
            now.putAll(ListSearch.attributesAfter(end.left));
            before.putAll(now);
        }
    }

    private void visit(Item item) {
        next = item.right;
        index += item.units();
        boolean was = transaction.existedBefore(item);
        boolean is = transaction.existsAfter(item);
        if (item.content instanceof ItemContent.Format format) {
            if (was) {
                TextAttributes.apply(before, format);
            }
            if (is) {
                TextAttributes.apply(now, format);
            }
            changed = changed();
        } else if (was && is) {
            add(new Delta.Retain(item.length, TextAttributes.copy(changed)));
        } else if (was) {
            add(new Delta.Delete(item.length));
        } else if (is && item.content instanceof ItemContent.Text chars) {
            if (!now.equals(formatsOfRun)) {
                endRun();
                formatsOfRun = TextAttributes.copy(now);
            }
            run.append(chars.chars());
        } else if (is) {
            add(new Delta.Insert(item.content.value(0), TextAttributes.copy(now)));
        }
    }

    /** Returns the attributes that have changed, with null for those that were removed. */
    private Map<String, @Nullable Object> changed() {
        Map<String, @Nullable Object> all = new LinkedHashMap<>();
        Set<String> keys = new HashSet<>(before.keySet());
        keys.addAll(now.keySet());
        for (String key : keys) {
            if (!TextAttributes.same(before.get(key), now.get(key))) {
                all.put(key, now.get(key));
            }
        }
        return all;
    }

    private void endRun() {
        if (!run.isEmpty()) {
            steps.add(new Delta.Insert(run.toString(), formatsOfRun));
            run.setLength(0);
        }
    }

    private void add(Delta step) {
        endRun();
        Delta joined = steps.isEmpty() ? null : joined(steps.getLast(), step);
        if (joined != null) {
            steps.removeLast();
        }
        steps.add(joined == null ? step : joined);
    }

    /** Merges two operations of the same kind, or returns null if they differ. */
    private static @Nullable Delta joined(Delta last, Delta next) {
        if (last instanceof Delta.Delete(long length) && next instanceof Delta.Delete(long more)) {
            return new Delta.Delete(length + more);
        }
        if (last instanceof Delta.Retain(long length, Map<String, @Nullable Object> formats)
                && next instanceof Delta.Retain(long more, Map<String, @Nullable Object> same)
                && formats.equals(same)) {
            return new Delta.Retain(length + more, formats);
        }
        return null;
    }
}

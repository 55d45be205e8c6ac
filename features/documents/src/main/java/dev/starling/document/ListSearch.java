package dev.starling.document;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Searches in the items of a list or a text. They use its {@link ItemTree}, or scan the items if these are too few to have one. */
final class ListSearch {
    /** An item and the number of visible units before it. */
    record Place(Item item, long before) {}

    private ListSearch() {}

    /** Returns the item that contains the unit at an index, which must exist. */
    static Place unit(TypeNode list, long index) {
        ItemTree tree = list.tree();
        if (tree != null) {
            return tree.unit(index);
        }
        Item item = Objects.requireNonNull(list.first);
        long before = 0;
        while (index >= before + item.units()) {
            before += item.units();
            item = Objects.requireNonNull(item.right);
        }
        return new Place(item, before);
    }

    /** Returns the number of visible units before an item. */
    static long unitsBefore(Item item) {
        ItemTree tree = item.key == null ? item.parentType().tree() : null;
        if (tree != null) {
            return tree.unitsBefore(item);
        }
        long units = 0;
        for (Item before = item.left; before != null; before = before.left) {
            units += before.units();
        }
        return units;
    }

    /** Returns the first item that is not deleted, from an item onwards. */
    static @Nullable Item liveFrom(@Nullable Item from) {
        Item item = from;
        ItemTree tree = item != null && item.isDeleted() ? item.parentType().tree() : null;
        if (item != null && tree != null) {
            return tree.liveFrom(item);
        }
        while (item != null && item.isDeleted()) {
            item = item.right;
        }
        return item;
    }

    /** Returns the last item, even if it is deleted. */
    static @Nullable Item last(TypeNode list) {
        ItemTree tree = list.tree();
        Item last = tree == null ? list.first : tree.last();
        while (last != null && last.right != null) {
            last = last.right;
        }
        return last;
    }

    /** Returns a new map of the attributes directly after an item, or at the start of the text if that is null. */
    static Map<String, @Nullable Object> attributesAfter(@Nullable Item item) {
        if (item == null) {
            return new LinkedHashMap<>();
        }
        ItemTree tree = item.parentType().tree();
        Map<String, @Nullable Object> attributes = tree == null ? null : TreeAttributes.after(tree, item);
        if (attributes == null) {
            attributes = new LinkedHashMap<>();
            for (Item at = item.parentType().first; at != null && at != item.right; at = at.right) {
                if (at.isMarker()) {
                    TextAttributes.apply(attributes, (ItemContent.Format) at.content);
                }
            }
        }
        return attributes;
    }
}

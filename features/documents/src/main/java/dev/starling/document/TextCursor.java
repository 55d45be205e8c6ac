package dev.starling.document;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An edit position between two items of a text, with the formatting attributes that apply there. Formatting is stored
 * as marker items: one sets an attribute, and a later one restores the previous value.
 */
final class TextCursor {
    private final Transaction transaction;
    private final TypeNode text;
    private @Nullable Item left;
    private @Nullable Item right;
    private long index;

    /** The attributes at the cursor, or null until they are needed. Most edits are not beside a marker, and do not need them. */
    private @Nullable Map<String, @Nullable Object> attributes;

    /** Whether a deletion has removed markers. As in Yjs, the cursor's attributes may then have another order than those of the text. */
    private boolean removedMarkers;

    /** Creates a cursor at the start of the text. */
    TextCursor(Transaction transaction, TypeNode text) {
        this.transaction = transaction;
        this.text = text;
        right = text.first;
    }

    /** Returns a cursor directly after the unit before an index, or at the end if the text is shorter. */
    static TextCursor at(Transaction transaction, TypeNode text, long index) {
        TextCursor cursor = new TextCursor(transaction, text);
        if (index > text.length) {
            cursor.left = ListSearch.last(text);
            cursor.right = null;
            cursor.index = text.length;
        } else if (index > 0) {
            cursor.jump(index);
        }
        return cursor;
    }

    private void jump(long target) {
        ListSearch.Place place = ListSearch.unit(text, target - 1);
        right = place.item();
        cutRight(target - place.before());
        left = place.item();
        right = left.right;
        index = target;
        attributes = null;
    }

    /** Splits the item to the right if it is longer than {@code units}. */
    private void cutRight(long units) {
        if (right != null && units < right.length) {
            StructStore.splitItem(right, units, transaction);
        }
    }

    private void forward() {
        Item item = right;
        if (item == null) {
            throw new IllegalStateException("the cursor is at the end of the text");
        }
        if (!item.isDeleted()) {
            if (!(item.content instanceof ItemContent.Format format)) {
                index += item.length;
            } else if (attributes != null) {
                TextAttributes.apply(attributes, format);
            }
        }
        left = item;
        right = item.right;
    }

    /** Moves past deleted items, and returns the marker that follows them, if any. */
    private ItemContent.@Nullable Format skipDeleted() {
        if (right != null && right.isDeleted()) {
            right = ListSearch.liveFrom(right);
            left = right == null ? ListSearch.last(text) : right.left;
        }
        return right != null && right.content instanceof ItemContent.Format format ? format : null;
    }

    private Map<String, @Nullable Object> attributes() {
        if (attributes == null) {
            attributes = ListSearch.attributesAfter(left);
        }
        return attributes;
    }

    boolean isAtEnd() {
        return right == null;
    }

    private void put(ItemContent content) {
        Item item = new Item(transaction, left, right, text, null, content);
        item.insert(transaction);
        right = item;
        forward();
    }

    /** Inserts content with the attributes at the cursor. */
    void insert(ItemContent content) {
        if (skipDeleted() != null) {
            skipRedundant(attributes());
        }
        put(content);
    }

    /** Inserts content with exactly these attributes. Other current attributes are ended before it. */
    void insert(ItemContent content, Map<String, @Nullable Object> formats) {
        Map<String, @Nullable Object> wanted = new LinkedHashMap<>(formats);
        for (String key : attributes().keySet()) {
            wanted.putIfAbsent(key, null);
        }
        skipRedundant(wanted);
        Map<String, @Nullable Object> before = begin(wanted);
        put(content);
        end(before);
    }

    /** Skips deleted items, and markers that already set the wanted values. */
    private void skipRedundant(Map<String, @Nullable Object> wanted) {
        for (ItemContent.Format format = skipDeleted();
                format != null && TextAttributes.same(wanted.get(format.key), format.value);
                format = skipDeleted()) {
            forward();
        }
    }

    /** Inserts markers for the attributes that differ, and returns their previous values. */
    private Map<String, @Nullable Object> begin(Map<String, @Nullable Object> wanted) {
        Map<String, @Nullable Object> before = new LinkedHashMap<>();
        wanted.forEach((key, value) -> {
            Object now = attributes().get(key);
            if (!TextAttributes.same(now, value)) {
                before.put(key, now);
                put(new ItemContent.Format(key, value));
            }
        });
        return before;
    }

    /** Restores the previous attribute values, unless markers here already do so. */
    private void end(Map<String, @Nullable Object> before) {
        for (ItemContent.Format format = skipDeleted();
                format != null
                        && before.containsKey(format.key)
                        && TextAttributes.same(before.get(format.key), format.value);
                format = skipDeleted()) {
            before.remove(format.key);
            forward();
        }
        before.forEach((key, value) -> put(new ItemContent.Format(key, value)));
    }

    /** Sets attributes on {@code units} units. Beyond the end of the text, it appends line breaks. */
    void format(long units, Map<String, @Nullable Object> formats) {
        if (formats.isEmpty() && !removedMarkers && units > 0 && units <= text.length - index) {
            jump(index + units);
            skipDeleted();
            return;
        }
        skipRedundant(formats);
        Map<String, @Nullable Object> before = begin(formats);
        long rest = units;
        while (right != null
                && (rest > 0
                        || (!before.isEmpty() && (right.isDeleted() || right.content instanceof ItemContent.Format)))) {
            if (right.isDeleted()) {
                skipDeleted();
                continue;
            }
            if (right.content instanceof ItemContent.Format format) {
                boolean concerned = formats.containsKey(format.key);
                if (concerned && TextAttributes.same(formats.get(format.key), format.value)) {
                    before.remove(format.key);
                } else if (concerned && rest == 0) {
                    break;
                } else if (concerned) {
                    before.put(format.key, format.value);
                }
                if (concerned) {
                    right.delete(transaction);
                }
            } else {
                cutRight(rest);
                rest -= right.length;
            }
            forward();
        }
        if (rest > 0) {
            put(ItemContent.Text.of("\n".repeat((int) rest)));
        }
        end(before);
    }

    /** Deletes up to {@code units} units, and the markers that become redundant. */
    void delete(long units) {
        Map<String, @Nullable Object> known = attributes == null ? null : TextAttributes.copy(attributes);
        Item start = left;
        Item first = right;
        long rest = units;
        while (rest > 0 && right != null) {
            if (right.isDeleted()) {
                skipDeleted();
                continue;
            }
            if (right.isVisible()) {
                cutRight(rest);
                rest -= right.length;
                right.delete(transaction);
            }
            forward();
        }
        Item live = text.mayHaveMarkers() ? ListSearch.liveFrom(first) : null;
        if (live != null && live.isMarker()) {
            removeRedundantMarkers(live, known == null ? ListSearch.attributesAfter(start) : known);
        }
    }

    /**
     * Removes redundant markers. Between two visible units, only the last marker of each attribute matters, and only if
     * it changes the value.
     */
    private void removeRedundantMarkers(Item first, Map<String, @Nullable Object> formatsBefore) {
        Map<String, @Nullable Object> current = attributes();
        Map<String, ItemContent.Format> last = new HashMap<>(0);
        for (Item item = first; item != null && item.isMarker(); item = ListSearch.liveFrom(item.right)) {
            ItemContent.Format format = (ItemContent.Format) item.content;
            last.put(format.key, format);
        }
        Item firstBehind = ListSearch.liveFrom(right);
        boolean behind = false;
        for (Item item = first; item != null && item.isMarker(); item = ListSearch.liveFrom(item.right)) {
            behind |= item == firstBehind;
            ItemContent.Format format = (ItemContent.Format) item.content;
            Object before = formatsBefore.get(format.key);
            if (last.get(format.key) != format || TextAttributes.identical(before, format.value)) {
                item.delete(transaction);
                removedMarkers = true;
                if (!behind
                        && TextAttributes.identical(current.get(format.key), format.value)
                        && !TextAttributes.identical(before, format.value)) {
                    if (before == null) {
                        current.remove(format.key);
                    } else {
                        current.put(format.key, before);
                    }
                }
            } else if (!behind) {
                TextAttributes.apply(current, format);
            }
        }
    }
}

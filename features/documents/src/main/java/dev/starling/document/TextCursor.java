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
    private final Map<String, @Nullable Object> attributes = new LinkedHashMap<>();

    /** Creates a cursor at the start of the text. */
    TextCursor(Transaction transaction, TypeNode text) {
        this.transaction = transaction;
        this.text = text;
        right = text.first;
    }

    /** Returns a cursor at an index, or at the end if the text is shorter. */
    static TextCursor at(Transaction transaction, TypeNode text, long index) {
        TextCursor cursor = new TextCursor(transaction, text);
        if (!text.isFormatted() && text.length > 0) {
            // Start directly before the unit, which avoids scanning the deleted items before it.
            SearchMarkers.Marker place = text.unit(Math.min(index, text.length - 1));
            cursor.left = place.item().left;
            cursor.right = place.item();
            cursor.index = place.before();
        }
        cursor.move(index - cursor.index);
        return cursor;
    }

    private void move(long units) {
        long left = units;
        while (right != null && left > 0) {
            if (right.isVisible()) {
                cutRight(left);
                left -= right.length;
            }
            forward();
        }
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
            if (item.content instanceof ItemContent.Format format) {
                TextAttributes.apply(attributes, format);
            } else {
                index += item.length;
            }
        }
        left = item;
        right = item.right;
    }

    Map<String, @Nullable Object> attributes() {
        return attributes;
    }

    boolean isAtEnd() {
        return right == null;
    }

    private Item put(ItemContent content) {
        Item item = new Item(transaction, left, right, text, null, content);
        item.integrate(transaction, 0);
        right = item;
        return item;
    }

    /** Inserts content with exactly these attributes. Other current attributes are ended before it. */
    void insert(ItemContent content, Map<String, @Nullable Object> formats) {
        if (formats.isEmpty() && !text.isFormatted()) {
            skipRedundant(formats);
            putUnits(content);
            skipRedundant(formats);
            return;
        }
        Map<String, @Nullable Object> wanted = new LinkedHashMap<>(formats);
        attributes.keySet().forEach(key -> {
            if (!wanted.containsKey(key)) {
                wanted.put(key, null);
            }
        });
        skipRedundant(wanted);
        Map<String, @Nullable Object> before = begin(wanted);
        putUnits(content);
        end(before);
    }

    private void putUnits(ItemContent content) {
        long length = content.length();
        put(content);
        text.moved(index, length);
        forward();
    }

    /** Skips deleted items, and markers that already set the wanted values. */
    private void skipRedundant(Map<String, @Nullable Object> wanted) {
        while (right != null
                && (right.isDeleted()
                        || (right.content instanceof ItemContent.Format format
                                && TextAttributes.same(wanted.get(format.key), format.value)))) {
            forward();
        }
    }

    /** Inserts markers for the attributes that differ, and returns their previous values. */
    private Map<String, @Nullable Object> begin(Map<String, @Nullable Object> wanted) {
        Map<String, @Nullable Object> before = new LinkedHashMap<>();
        wanted.forEach((key, value) -> {
            Object now = attributes.get(key);
            if (!TextAttributes.same(now, value)) {
                before.put(key, now);
                put(new ItemContent.Format(key, value));
                forward();
            }
        });
        return before;
    }

    /** Restores the previous attribute values, unless markers here already do so. */
    private void end(Map<String, @Nullable Object> before) {
        while (right != null) {
            if (right.isDeleted()) {
                forward();
            } else if (right.content instanceof ItemContent.Format format
                    && before.containsKey(format.key)
                    && TextAttributes.same(before.get(format.key), format.value)) {
                before.remove(format.key);
                forward();
            } else {
                break;
            }
        }
        before.forEach((key, value) -> {
            put(new ItemContent.Format(key, value));
            forward();
        });
    }

    /** Sets attributes on {@code units} units. Beyond the end of the text, it appends line breaks. */
    void format(long units, Map<String, @Nullable Object> formats) {
        skipRedundant(formats);
        Map<String, @Nullable Object> before = begin(formats);
        long rest = units;
        while (right != null
                && (rest > 0
                        || (!before.isEmpty() && (right.isDeleted() || right.content instanceof ItemContent.Format)))) {
            if (right.isDeleted()) {
                forward();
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
            putUnits(ItemContent.Text.of("\n".repeat((int) rest)));
        }
        end(before);
    }

    /** Deletes up to {@code units} units, and the markers that become redundant. */
    void delete(long units) {
        Map<String, @Nullable Object> formatsBefore = TextAttributes.copy(attributes);
        Item first = right;
        long at = index;
        long rest = units;
        while (rest > 0 && right != null) {
            if (right.isVisible()) {
                cutRight(rest);
                rest -= right.length;
                right.delete(transaction);
            }
            forward();
        }
        if (first != null && text.isFormatted()) {
            removeRedundantMarkers(first, formatsBefore);
        }
        text.moved(at, rest - units);
    }

    /**
     * Removes redundant markers. Between two visible units, only the last marker of each attribute matters, and only if
     * it changes the value.
     */
    private void removeRedundantMarkers(Item first, Map<String, @Nullable Object> formatsBefore) {
        Map<String, ItemContent.Format> last = new HashMap<>(0);
        for (Item item = first; item != null && !item.isVisible(); item = item.right) {
            if (!item.isDeleted() && item.content instanceof ItemContent.Format format) {
                last.put(format.key, format);
            }
        }
        boolean behind = false;
        for (Item item = first; item != null && !item.isVisible(); item = item.right) {
            behind |= item == right;
            if (item.isDeleted() || !(item.content instanceof ItemContent.Format format)) {
                continue;
            }
            Object before = formatsBefore.get(format.key);
            if (last.get(format.key) != format || TextAttributes.identical(before, format.value)) {
                item.delete(transaction);
                if (!behind
                        && TextAttributes.identical(attributes.get(format.key), format.value)
                        && !TextAttributes.identical(before, format.value)) {
                    if (before == null) {
                        attributes.remove(format.key);
                    } else {
                        attributes.put(format.key, before);
                    }
                }
            } else if (!behind) {
                TextAttributes.apply(attributes, format);
            }
        }
    }
}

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
    private final Node text;
    private @Nullable Item left;
    private @Nullable Item right;
    private long index;
    private final Map<String, @Nullable Object> inForce = new LinkedHashMap<>();

    /** Creates a cursor at the start of the text. */
    TextCursor(Transaction transaction, Node text) {
        this.transaction = transaction;
        this.text = text;
        right = text.first;
    }

    /** Returns a cursor at an index, or at the end if the text is shorter. */
    static TextCursor at(Transaction transaction, Node text, long index) {
        TextCursor cursor = new TextCursor(transaction, text);
        if (!text.isFormatted() && text.length > 0) {
            // Start directly before the unit, which avoids scanning the deleted items before it.
            Places.Place place = text.unit(Math.min(index, text.length - 1));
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
            if (right.isThere()) {
                cutRight(left);
                left -= right.length;
            }
            forward();
        }
    }

    /** Splits the item to the right if it is longer than {@code units}. */
    private void cutRight(long units) {
        if (right != null && units < right.length) {
            Store.cut(right, units, transaction);
        }
    }

    private void forward() {
        Item item = right;
        if (item == null) {
            throw new IllegalStateException("the cursor is at the end of the text");
        }
        if (!item.isDeleted()) {
            if (item.content instanceof Content.Format format) {
                Formats.apply(inForce, format);
            } else {
                index += item.length;
            }
        }
        left = item;
        right = item.right;
    }

    Map<String, @Nullable Object> inForce() {
        return inForce;
    }

    boolean isAtEnd() {
        return right == null;
    }

    private Item put(Content content) {
        Item item = new Item(transaction, left, right, text, null, content);
        item.integrate(transaction, 0);
        right = item;
        return item;
    }

    /** Inserts content with exactly these attributes. Other current attributes are ended before it. */
    void insert(Content content, Map<String, @Nullable Object> formats) {
        if (formats.isEmpty() && !text.isFormatted()) {
            passWhatIsSaid(formats);
            putUnits(content);
            passWhatIsSaid(formats);
            return;
        }
        Map<String, @Nullable Object> wanted = new LinkedHashMap<>(formats);
        inForce.keySet().forEach(key -> {
            if (!wanted.containsKey(key)) {
                wanted.put(key, null);
            }
        });
        passWhatIsSaid(wanted);
        Map<String, @Nullable Object> before = begin(wanted);
        putUnits(content);
        end(before);
    }

    private void putUnits(Content content) {
        long length = content.length();
        put(content);
        text.moved(index, length);
        forward();
    }

    /** Skips deleted items, and markers that already set the wanted values. */
    private void passWhatIsSaid(Map<String, @Nullable Object> wanted) {
        while (right != null
                && (right.isDeleted()
                        || (right.content instanceof Content.Format format
                                && Formats.same(wanted.get(format.key), format.value)))) {
            forward();
        }
    }

    /** Inserts markers for the attributes that differ, and returns their previous values. */
    private Map<String, @Nullable Object> begin(Map<String, @Nullable Object> wanted) {
        Map<String, @Nullable Object> before = new LinkedHashMap<>();
        wanted.forEach((key, value) -> {
            Object now = inForce.get(key);
            if (!Formats.same(now, value)) {
                before.put(key, now);
                put(new Content.Format(key, value));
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
            } else if (right.content instanceof Content.Format format
                    && before.containsKey(format.key)
                    && Formats.same(before.get(format.key), format.value)) {
                before.remove(format.key);
                forward();
            } else {
                break;
            }
        }
        before.forEach((key, value) -> {
            put(new Content.Format(key, value));
            forward();
        });
    }

    /** Sets attributes on {@code units} units. Beyond the end of the text, it appends line breaks. */
    void format(long units, Map<String, @Nullable Object> formats) {
        passWhatIsSaid(formats);
        Map<String, @Nullable Object> before = begin(formats);
        long rest = units;
        while (right != null
                && (rest > 0
                        || (!before.isEmpty() && (right.isDeleted() || right.content instanceof Content.Format)))) {
            if (right.isDeleted()) {
                forward();
                continue;
            }
            if (right.content instanceof Content.Format format) {
                boolean concerned = formats.containsKey(format.key);
                if (concerned && Formats.same(formats.get(format.key), format.value)) {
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
            putUnits(Content.Text.of("\n".repeat((int) rest)));
        }
        end(before);
    }

    /** Deletes up to {@code units} units, and the markers that become redundant. */
    void delete(long units) {
        Map<String, @Nullable Object> formatsBefore = Formats.copy(inForce);
        Item first = right;
        long at = index;
        long rest = units;
        while (rest > 0 && right != null) {
            if (right.isThere()) {
                cutRight(rest);
                rest -= right.length;
                right.delete(transaction);
            }
            forward();
        }
        if (first != null && text.isFormatted()) {
            tidy(first, formatsBefore);
        }
        text.moved(at, rest - units);
    }

    /**
     * Removes redundant markers. Between two visible units, only the last marker of each attribute matters, and only if
     * it changes the value.
     */
    private void tidy(Item first, Map<String, @Nullable Object> formatsBefore) {
        Map<String, Content.Format> last = new HashMap<>(0);
        for (Item item = first; item != null && !item.isThere(); item = item.right) {
            if (!item.isDeleted() && item.content instanceof Content.Format format) {
                last.put(format.key, format);
            }
        }
        boolean behind = false;
        for (Item item = first; item != null && !item.isThere(); item = item.right) {
            behind |= item == right;
            if (item.isDeleted() || !(item.content instanceof Content.Format format)) {
                continue;
            }
            Object before = formatsBefore.get(format.key);
            if (last.get(format.key) != format || Formats.identical(before, format.value)) {
                item.delete(transaction);
                if (!behind
                        && Formats.identical(inForce.get(format.key), format.value)
                        && !Formats.identical(before, format.value)) {
                    if (before == null) {
                        inForce.remove(format.key);
                    } else {
                        inForce.put(format.key, before);
                    }
                }
            } else if (!behind) {
                Formats.apply(inForce, format);
            }
        }
    }
}

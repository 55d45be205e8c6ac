package dev.starling.document;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A place in a text at which it is edited: between two items, with the formats that are in force there. Formats are items in the text:
 * one begins at an item with its value, and ends at one with the value that was in force before.
 */
final class TextCursor {
    private final Transaction transaction;
    private final Node text;
    private @Nullable Item left;
    private @Nullable Item right;
    private long index;
    private final Map<String, @Nullable Object> inForce = new LinkedHashMap<>();

    /** At the beginning. */
    TextCursor(Transaction transaction, Node text) {
        this.transaction = transaction;
        this.text = text;
        right = text.first;
    }

    /** At an index, or at the end where the text is shorter. */
    static TextCursor at(Transaction transaction, Node text, long index) {
        TextCursor cursor = new TextCursor(transaction, text);
        if (!text.isFormatted() && text.length > 0) {
            // Right before the unit itself: nobody has to pass what was deleted before it.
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

    /** Makes the item to the right no longer than that. */
    private void cutRight(long units) {
        if (right != null && units < right.length) {
            Store.cut(right, units, transaction);
        }
    }

    private void forward() {
        Item item = right;
        if (item == null) {
            throw new IllegalStateException("behind the end");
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

    /** Inserts a text, a value or a type with exactly these formats; those in force that are not among them are ended before it. */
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

    /** Goes on over what is deleted, and over format items that say what is wanted already. */
    private void passWhatIsSaid(Map<String, @Nullable Object> wanted) {
        while (right != null
                && (right.isDeleted()
                        || (right.content instanceof Content.Format format
                                && Formats.same(wanted.get(format.key), format.value)))) {
            forward();
        }
    }

    /** Puts format items where something else is in force; returns what that is. */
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

    /** Puts back in force what was so before, unless it is said here already. */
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

    /** Gives so many units these formats; behind the end they are new lines. */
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

    /** Deletes so many units, as far as there are any, and the format items that then say nothing any more. */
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

    /** In a gap between units only the last item of each format counts, and only if it changes something. */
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

package dev.starling.document;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A shared text with optional formatting attributes ({@code Y.Text} in Yjs). Indices count UTF-16 code units, as in
 * {@link String}. It is not thread-safe.
 */
public final class SharedText extends SharedType {
    private final List<Runnable> preliminaryEdits = new ArrayList<>(0);

    /** Creates a text that can be inserted into a document. */
    public SharedText(String text) {
        this(text, TypeNode.Kind.TEXT);
    }

    private SharedText(String text, TypeNode.Kind kind) {
        super(new TypeNode(kind, ""));
        node.deferEdits(() -> preliminaryEdits.forEach(Runnable::run));
        insert(0, text);
    }

    SharedText(TypeNode node) {
        super(node);
    }

    /** Creates an XML text that can be inserted into an {@link XmlFragment}. */
    public static SharedText ofXml(String text) {
        return new SharedText(text, TypeNode.Kind.XML_TEXT);
    }

    /** Runs an edit now, or when the text is added to a document. */
    private void change(Consumer<Transaction> edit) {
        if (node.document() == null) {
            preliminaryEdits.add(() -> edit(edit));
        } else {
            edit(edit);
        }
    }

    /** Returns the length in UTF-16 code units. Each embedded value counts as one. */
    public int length() {
        return (int) node.length;
    }

    /**
     * Inserts text with the attributes of the preceding character. An index beyond the end appends. An unpaired
     * surrogate becomes U+FFFD.
     */
    public void insert(int index, String text) {
        if (!text.isEmpty()) {
            change(transaction ->
                    TextCursor.at(transaction, node, index).insert(ItemContent.Text.of(LocalValues.string(text))));
        }
    }

    /**
     * Inserts text with exactly the given attributes.
     *
     * @throws IllegalArgumentException if JSON cannot represent an attribute's value
     */
    public void insert(int index, String text, Map<String, ?> formats) {
        if (!text.isEmpty()) {
            Map<String, @Nullable Object> converted = LocalValues.formats(formats);
            change(transaction -> TextCursor.at(transaction, node, index)
                    .insert(ItemContent.Text.of(LocalValues.string(text)), converted));
        }
    }

    /**
     * Inserts a JSON value, such as the address of an image, or a new shared type. It counts as one unit.
     *
     * @throws IllegalArgumentException if JSON cannot represent the value or an attribute
     */
    public void embed(int index, Object value, Map<String, ?> formats) {
        Object embed = embeddable(value);
        Map<String, @Nullable Object> converted = LocalValues.formats(formats);
        change(transaction -> TextCursor.at(transaction, node, index).insert(embedded(embed), converted));
    }

    private static @Nullable Object embeddable(@Nullable Object value) {
        return value instanceof SharedType ? value : LocalValues.json(value);
    }

    private static ItemContent embedded(@Nullable Object value) {
        return value instanceof SharedType type
                ? new ItemContent.Nested(type.detachedNode())
                : new ItemContent.Embed(value);
    }

    /** Deletes up to {@code count} units from an index onwards. */
    public void delete(int index, int count) {
        if (count > 0) {
            change(transaction -> TextCursor.at(transaction, node, index).delete(count));
        }
    }

    /**
     * Sets formatting attributes on a range. A null value removes the attribute.
     *
     * @throws IllegalArgumentException if JSON cannot represent an attribute's value
     */
    public void format(int index, int count, Map<String, ?> formats) {
        if (count > 0) {
            Map<String, @Nullable Object> converted = LocalValues.formats(formats);
            change(transaction -> {
                TextCursor cursor = TextCursor.at(transaction, node, index);
                if (!cursor.isAtEnd()) {
                    cursor.format(count, converted);
                }
            });
        }
    }

    /** Applies a delta in one transaction. */
    public void apply(List<Delta> steps) {
        change(transaction -> {
            TextCursor cursor = new TextCursor(transaction, node);
            for (Delta step : steps) {
                switch (step) {
                    case Delta.Insert(String text, Map<String, @Nullable Object> formats) -> {
                        if (!text.isEmpty()) {
                            cursor.insert(ItemContent.Text.of(LocalValues.string(text)), LocalValues.formats(formats));
                        }
                    }
                    case Delta.Insert(Object value, Map<String, @Nullable Object> formats) ->
                        cursor.insert(embedded(embeddable(value)), LocalValues.formats(formats));
                    case Delta.Retain(long length, Map<String, @Nullable Object> formats) ->
                        cursor.format(length, LocalValues.formats(formats));
                    case Delta.Delete(long length) -> cursor.delete(length);
                }
            }
        });
    }

    /** Returns the content as insertions: runs of text with equal attributes, embedded values and nested types. */
    public List<Delta> toDelta() {
        List<Delta> all = new ArrayList<>();
        Map<String, @Nullable Object> inForce = new LinkedHashMap<>();
        StringBuilder run = new StringBuilder();
        for (Item item = node.first; item != null; item = item.right) {
            if (item.isDeleted()) {
                continue;
            }
            if (item.content instanceof ItemContent.Text text) {
                run.append(text.chars());
                continue;
            }
            if (!run.isEmpty()) {
                all.add(new Delta.Insert(run.toString(), TextAttributes.copy(inForce)));
                run.setLength(0);
            }
            if (item.content instanceof ItemContent.Format format) {
                TextAttributes.apply(inForce, format);
            } else if (item.content.isCountable()) {
                all.add(new Delta.Insert(item.content.value(0), TextAttributes.copy(inForce)));
            }
        }
        if (!run.isEmpty()) {
            all.add(new Delta.Insert(run.toString(), TextAttributes.copy(inForce)));
        }
        return all;
    }

    /** Returns a copy of the attributes of the text as a whole. */
    public Map<String, @Nullable Object> attributes() {
        return CollectionEdits.entries(node);
    }

    /** Sets an attribute of the text as a whole, with a value as in {@link SharedMap#set}. */
    public void attribute(String key, @Nullable Object value) {
        Object converted = LocalValues.entry(value);
        change(transaction -> CollectionEdits.set(transaction, node, key, converted));
    }

    /** Removes an attribute of the text as a whole. */
    public void removeAttribute(String key) {
        change(transaction -> CollectionEdits.remove(transaction, node, key));
    }

    /** Returns whether this is an XML text. */
    public boolean isXml() {
        return node.kind() == TypeNode.Kind.XML_TEXT;
    }

    /** Returns the plain text, without embedded values and formatting. */
    @Override
    public String toString() {
        StringBuilder all = new StringBuilder((int) Math.min(node.length, 1 << 20));
        for (Item item = node.first; item != null; item = item.right) {
            if (!item.isDeleted() && item.content instanceof ItemContent.Text text) {
                all.append(text.chars());
            }
        }
        return all.toString();
    }

    @Override
    public String toPlain() {
        return isXml() ? XmlFragment.markup(this) : toString();
    }
}

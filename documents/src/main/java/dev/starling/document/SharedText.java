package dev.starling.document;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Text that several people write, with formats if they like. Indices count units of UTF-16, as {@link String} does. */
public final class SharedText extends SharedType {
    private final List<Runnable> early = new ArrayList<>(0);

    /** To be put into a document. */
    public SharedText(String text) {
        this(text, Node.Kind.TEXT);
    }

    private SharedText(String text, Node.Kind kind) {
        super(new Node(kind, ""));
        node.early(() -> early.forEach(Runnable::run));
        insert(0, text);
    }

    SharedText(Node node) {
        super(node);
    }

    /** A text within XML. */
    public static SharedText ofXml(String text) {
        return new SharedText(text, Node.Kind.XML_TEXT);
    }

    /** Now, or as soon as it is in a document. */
    private void change(Consumer<Transaction> edit) {
        if (node.document() == null) {
            early.add(() -> edit(edit));
        } else {
            edit(edit);
        }
    }

    public int length() {
        return (int) node.length;
    }

    /** Inserts text with the formats of what is before it; behind the end it comes at the end. An unpaired surrogate becomes U+FFFD. */
    public void insert(int index, String text) {
        if (!text.isEmpty()) {
            change(transaction -> {
                TextCursor cursor = TextCursor.at(transaction, node, index);
                cursor.insert(Content.Text.of(LocalValues.string(text)), Formats.copy(cursor.inForce()));
            });
        }
    }

    /** Inserts text with exactly these formats. */
    public void insert(int index, String text, Map<String, ?> formats) {
        if (!text.isEmpty()) {
            Map<String, @Nullable Object> converted = LocalValues.formats(formats);
            change(transaction -> TextCursor.at(transaction, node, index)
                    .insert(Content.Text.of(LocalValues.string(text)), converted));
        }
    }

    /** Inserts a value, such as a picture's address, or a shared type; it counts as one unit. */
    public void embed(int index, Object value, Map<String, ?> formats) {
        Object embed = embeddable(value);
        Map<String, @Nullable Object> converted = LocalValues.formats(formats);
        change(transaction -> TextCursor.at(transaction, node, index).insert(embedded(embed), converted));
    }

    private static @Nullable Object embeddable(@Nullable Object value) {
        return value instanceof SharedType ? value : LocalValues.json(value);
    }

    private static Content embedded(@Nullable Object value) {
        return value instanceof SharedType type ? new Content.Nested(type.free()) : new Content.Embed(value);
    }

    /** Deletes so many units, as far as there are any. */
    public void delete(int index, int count) {
        if (count > 0) {
            change(transaction -> TextCursor.at(transaction, node, index).delete(count));
        }
    }

    /** Gives a part formats; null takes one away. */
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

    /** Does several edits, as editors describe them. */
    public void apply(List<Delta> steps) {
        change(transaction -> {
            TextCursor cursor = new TextCursor(transaction, node);
            for (Delta step : steps) {
                switch (step) {
                    case Delta.Insert(String text, Map<String, @Nullable Object> formats) -> {
                        if (!text.isEmpty()) {
                            cursor.insert(Content.Text.of(LocalValues.string(text)), LocalValues.formats(formats));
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

    /** The whole content: texts with equal formats, values and types. */
    public List<Delta> content() {
        List<Delta> all = new ArrayList<>();
        Map<String, @Nullable Object> inForce = new LinkedHashMap<>();
        StringBuilder run = new StringBuilder();
        for (Item item = node.first; item != null; item = item.right) {
            if (item.isDeleted()) {
                continue;
            }
            if (item.content instanceof Content.Text text) {
                run.append(text.chars());
                continue;
            }
            if (!run.isEmpty()) {
                all.add(new Delta.Insert(run.toString(), Formats.copy(inForce)));
                run.setLength(0);
            }
            if (item.content instanceof Content.Format format) {
                Formats.apply(inForce, format);
            } else if (item.content.counts()) {
                all.add(new Delta.Insert(item.content.value(0), Formats.copy(inForce)));
            }
        }
        if (!run.isEmpty()) {
            all.add(new Delta.Insert(run.toString(), Formats.copy(inForce)));
        }
        return all;
    }

    /** Attributes of the text as a whole. */
    public Map<String, @Nullable Object> attributes() {
        return ListEdit.entries(node);
    }

    public void attribute(String key, @Nullable Object value) {
        Object converted = LocalValues.entry(value);
        change(transaction -> ListEdit.set(transaction, node, key, converted));
    }

    public void removeAttribute(String key) {
        change(transaction -> ListEdit.remove(transaction, node, key));
    }

    /** Whether it is a text within XML. */
    public boolean isXml() {
        return node.kind() == Node.Kind.XML_TEXT;
    }

    /** The text alone, without values and formats. */
    @Override
    public String toString() {
        StringBuilder all = new StringBuilder((int) Math.min(node.length, 1 << 20));
        for (Item item = node.first; item != null; item = item.right) {
            if (!item.isDeleted() && item.content instanceof Content.Text text) {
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

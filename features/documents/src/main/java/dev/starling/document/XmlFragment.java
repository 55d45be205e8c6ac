package dev.starling.document;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A shared sequence of XML elements and texts ({@code Y.XmlFragment} in Yjs). It is not thread-safe. */
public sealed class XmlFragment extends SharedType permits XmlElement {
    final List<SharedType> preliminary = new ArrayList<>(0);

    /** Creates a fragment that can be inserted into a document. */
    public XmlFragment() {
        this(new TypeNode(TypeNode.Kind.FRAGMENT, ""));
        node.deferEdits(this::insertPreliminary);
    }

    XmlFragment(TypeNode node) {
        super(node);
    }

    /** Inserts the children that were added before this fragment was part of a document. */
    void insertPreliminary() {
        if (!preliminary.isEmpty()) {
            insert(0, preliminary);
        }
    }

    /** Returns the number of children. */
    public int size() {
        return (int) node.length;
    }

    /**
     * Inserts elements and XML texts at an index.
     *
     * @throws IllegalArgumentException if a child is another kind of type, or is already part of a document
     * @throws IndexOutOfBoundsException if the index is negative or greater than the size
     */
    public void insert(int index, List<? extends SharedType> children) {
        for (SharedType child : children) {
            if (!(child instanceof XmlFragment
                    || child instanceof XmlHook
                    || (child instanceof SharedText text && text.isXml()))) {
                throw new IllegalArgumentException("an XML fragment can contain only elements and XML texts, not "
                        + child.node.kind().description);
            }
        }
        if (node.document() == null) {
            preliminary.addAll(index, children);
        } else {
            edit(transaction -> CollectionEdits.insert(transaction, node, index, children));
        }
    }

    /**
     * Deletes {@code count} children from an index onwards.
     *
     * @throws IndexOutOfBoundsException if there are fewer
     */
    public void delete(int index, int count) {
        edit(transaction -> CollectionEdits.delete(transaction, node, index, count));
    }

    /** Returns a copy of the list of children. */
    public List<SharedType> children() {
        List<SharedType> all = new ArrayList<>();
        for (Object child : CollectionEdits.values(node)) {
            if (child instanceof SharedType type) {
                all.add(type);
            }
        }
        return all;
    }

    /** Returns the markup of all children. Text and attribute values are not escaped. */
    @Override
    public String toPlain() {
        StringBuilder all = new StringBuilder();
        children().forEach(child -> all.append(child.toPlain()));
        return all.toString();
    }

    @Override
    public String toString() {
        return toPlain();
    }

    /** Returns a text with its attributes as tags, sorted by name within each run. */
    static String markup(SharedText text) {
        StringBuilder all = new StringBuilder();
        for (Delta run : text.toDelta()) {
            if (run instanceof Delta.Insert(Object value, Map<String, @Nullable Object> formats)) {
                Map<String, @Nullable Object> sorted = new TreeMap<>(formats);
                List<String> ends = new ArrayList<>();
                sorted.forEach((name, attributes) -> {
                    all.append('<').append(name);
                    if (attributes instanceof Map<?, ?> fields) {
                        new TreeMap<>(fields).forEach((key, field) -> attribute(all, String.valueOf(key), field));
                    }
                    all.append('>');
                    ends.addFirst("</" + name + ">");
                });
                all.append(value instanceof SharedType type ? type.toPlain() : value);
                ends.forEach(all::append);
            }
        }
        return all.toString();
    }

    static void attribute(StringBuilder out, String key, @Nullable Object value) {
        out.append(' ').append(key).append("=\"").append(value).append('"');
    }
}

package dev.starling.document;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Elements and texts of XML, in their order. */
public sealed class XmlFragment extends SharedType permits XmlElement {
    final List<SharedType> early = new ArrayList<>(0);

    /** To be put into a document. */
    public XmlFragment() {
        this(new Node(Node.Kind.FRAGMENT, ""));
        node.early(this::begin);
    }

    XmlFragment(Node node) {
        super(node);
    }

    /** Does what was asked for before there was a document. */
    void begin() {
        if (!early.isEmpty()) {
            insert(0, early);
        }
    }

    public int size() {
        return (int) node.length;
    }

    /** Inserts elements and texts. */
    public void insert(int index, List<? extends SharedType> children) {
        for (SharedType child : children) {
            if (!(child instanceof XmlFragment
                    || child instanceof XmlHook
                    || (child instanceof SharedText text && text.isXml()))) {
                throw new IllegalArgumentException(
                        "XML has elements and XML texts in it, not " + child.node.kind().words);
            }
        }
        if (node.document() == null) {
            early.addAll(index, children);
        } else {
            edit(transaction -> ListEdit.insert(transaction, node, index, children));
        }
    }

    public void delete(int index, int count) {
        edit(transaction -> ListEdit.delete(transaction, node, index, count));
    }

    public List<SharedType> children() {
        List<SharedType> all = new ArrayList<>();
        for (Object child : ListEdit.values(node)) {
            if (child instanceof SharedType type) {
                all.add(type);
            }
        }
        return all;
    }

    /** The markup of all that is in it. */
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

    /** A text with its formats as tags, those of each run in the order of their names. */
    static String markup(SharedText text) {
        StringBuilder all = new StringBuilder();
        for (Delta run : text.content()) {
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

package dev.starling.document;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A shared XML element with attributes and children ({@code Y.XmlElement} in Yjs). It is not thread-safe. */
public final class XmlElement extends XmlFragment {
    /** The name that Yjs gives an element that is a root. */
    private static final String ROOT = "UNDEFINED";

    private final Map<String, @Nullable Object> preliminaryAttributes = new LinkedHashMap<>(0);

    /** Creates an element that can be inserted into a document. */
    public XmlElement(String name) {
        this(new TypeNode(TypeNode.Kind.ELEMENT, LocalValues.string(name)));
        node.deferEdits(() -> {
            insertPreliminary();
            preliminaryAttributes.forEach(this::attribute);
        });
    }

    XmlElement(TypeNode node) {
        super(node);
    }

    /** Returns the tag name, which is {@code UNDEFINED} for a root. */
    public String name() {
        return node.document() != null && node.holder() == null ? ROOT : node.name;
    }

    /** Returns a copy of the attributes. */
    public Map<String, @Nullable Object> attributes() {
        return CollectionEdits.entries(node);
    }

    /** Sets an attribute, with a value as in {@link SharedMap#set}. */
    public void attribute(String key, @Nullable Object value) {
        if (node.document() == null) {
            preliminaryAttributes.put(key, LocalValues.entry(value));
        } else {
            edit(transaction -> CollectionEdits.set(transaction, node, key, value));
        }
    }

    /**
     * Removes an attribute.
     *
     * @throws IllegalStateException if the element is not part of a document
     */
    public void removeAttribute(String key) {
        edit(transaction -> CollectionEdits.remove(transaction, node, key));
    }

    @Override
    public String toPlain() {
        String tag = name().toLowerCase(Locale.ROOT);
        StringBuilder all = new StringBuilder("<").append(tag);
        new TreeMap<>(attributes()).forEach((key, value) -> attribute(all, key, value));
        return all.append('>')
                .append(super.toPlain())
                .append("</")
                .append(tag)
                .append('>')
                .toString();
    }
}

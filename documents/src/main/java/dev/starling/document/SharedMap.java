package dev.starling.document;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Values and shared types by key. Of two who set a key at the same time one wins, the same for all. */
public final class SharedMap extends SharedType {
    private final Map<String, @Nullable Object> early = new LinkedHashMap<>(0);

    /** To be put into a document. */
    public SharedMap() {
        super(new Node(Node.Kind.MAP, ""));
        node.early(() -> early.forEach(this::set));
    }

    SharedMap(Node node) {
        super(node);
    }

    /** Returns the value in the form that {@link #set} describes, or null if there is none. Do not modify a returned list or map. */
    public @Nullable Object get(String key) {
        Item item = node.entry(LocalValues.string(key));
        return item == null || item.isDeleted() ? null : item.content.value(item.length - 1);
    }

    public boolean has(String key) {
        Item item = node.entry(LocalValues.string(key));
        return item != null && !item.isDeleted();
    }

    /**
     * Sets a key. The value may be null, a string, a boolean, a number, a {@code BigInteger} of up to 64 bits, bytes, a list or map of
     * those, a new shared type, or a {@link SubDocument}. Numbers read back as {@code Long} or {@code Double}, and bytes as {@code Bytes}.
     *
     * @throws IllegalArgumentException for another type, or for a number that JavaScript would round, such as a {@code long} beyond 2^53
     */
    public void set(String key, @Nullable Object value) {
        if (node.document() == null) {
            early.put(LocalValues.string(key), LocalValues.entry(value));
        } else {
            edit(transaction -> ListEdit.set(transaction, node, key, value));
        }
    }

    /** Whoever sets the key at the same time wins. */
    public void delete(String key) {
        if (node.document() == null) {
            early.remove(LocalValues.string(key));
        } else {
            edit(transaction -> ListEdit.remove(transaction, node, key));
        }
    }

    public void clear() {
        edit(transaction -> toMap().keySet().forEach(key -> ListEdit.remove(transaction, node, key)));
    }

    public int size() {
        return toMap().size();
    }

    /** Returns a snapshot, which the caller may change without affecting the document. Lists and maps within it are unmodifiable. */
    public Map<String, @Nullable Object> toMap() {
        return ListEdit.entries(node);
    }

    @Override
    public Map<String, @Nullable Object> toPlain() {
        Map<String, @Nullable Object> all = toMap();
        all.replaceAll((key, value) -> plain(value, SharedType::toPlain));
        return all;
    }

    @Override
    public String toString() {
        return String.valueOf(toPlain());
    }
}

package dev.starling.document;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A shared map from strings to values and nested shared types ({@code Y.Map} in Yjs). If two clients set a key
 * concurrently, the same value wins in every replica. It is not thread-safe.
 */
public final class SharedMap extends SharedType {
    private final Map<String, @Nullable Object> preliminary = new LinkedHashMap<>(0);

    /** Creates a map that can be inserted into a document. */
    public SharedMap() {
        super(new TypeNode(TypeNode.Kind.MAP, ""));
        node.deferEdits(() -> preliminary.forEach(this::set));
    }

    SharedMap(TypeNode node) {
        super(node);
    }

    /**
     * Returns the value in the form that {@link #set} describes, or null if there is none. A returned list or map is
     * unmodifiable.
     */
    public @Nullable Object get(String key) {
        Item item = node.entry(LocalValues.string(key));
        return item == null || item.isDeleted() ? null : item.content.value(item.length - 1);
    }

    /** Returns whether the map contains a key, even if its value is null. */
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
            preliminary.put(LocalValues.string(key), LocalValues.entry(value));
        } else {
            edit(transaction -> CollectionEdits.set(transaction, node, key, value));
        }
    }

    /** Removes a key. A concurrent {@link #set} of that key wins over the removal. */
    public void delete(String key) {
        if (node.document() == null) {
            preliminary.remove(LocalValues.string(key));
        } else {
            edit(transaction -> CollectionEdits.remove(transaction, node, key));
        }
    }

    /**
     * Removes all entries in one transaction.
     *
     * @throws IllegalStateException if the map is not part of a document
     */
    public void clear() {
        edit(transaction -> toMap().keySet().forEach(key -> CollectionEdits.remove(transaction, node, key)));
    }

    /** Returns the number of entries. */
    public int size() {
        return node.entryCount();
    }

    /** Returns a snapshot, which the caller may change without affecting the document. Lists and maps within it are unmodifiable. */
    public Map<String, @Nullable Object> toMap() {
        return CollectionEdits.entries(node);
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

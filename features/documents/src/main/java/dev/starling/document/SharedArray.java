package dev.starling.document;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A shared list of values and nested shared types ({@code Y.Array} in Yjs). It accepts the values that
 * {@link SharedMap#set} describes, except a {@code BigInteger}. It is not thread-safe.
 */
public final class SharedArray extends SharedType {
    private final List<@Nullable Object> preliminary = new ArrayList<>(0);

    /** Creates a list that can be inserted into a document. */
    public SharedArray(Object... values) {
        super(new TypeNode(TypeNode.Kind.ARRAY, ""));
        preliminary.addAll(LocalValues.elements(Arrays.asList(values)));
        node.deferEdits(() -> insert(0, preliminary));
    }

    SharedArray(TypeNode node) {
        super(node);
    }

    /** Returns the number of elements. */
    public int size() {
        return (int) node.length;
    }

    /**
     * Returns the element at an index.
     *
     * @throws IndexOutOfBoundsException if the index is outside the list
     */
    public @Nullable Object get(int index) {
        if (index < 0 || index >= node.length) {
            throw new IndexOutOfBoundsException(
                    "index " + index + " is out of bounds for a list of " + node.length + " elements");
        }
        ListSearch.Place place = ListSearch.unit(node, index);
        return place.item().content.value(index - place.before());
    }

    /**
     * Inserts values at an index.
     *
     * @throws IndexOutOfBoundsException if the index is negative or greater than the size
     * @throws IllegalArgumentException if a value is not supported
     */
    public void insert(int index, List<?> values) {
        if (node.document() == null) {
            preliminary.addAll(index, LocalValues.elements(values));
        } else if (!values.isEmpty()) {
            edit(transaction -> CollectionEdits.insert(transaction, node, index, values));
        }
    }

    /**
     * Appends values. They are placed after any deleted elements at the end, so that concurrent appends are not
     * interleaved with those.
     *
     * @throws IllegalArgumentException if a value is not supported
     */
    public void push(Object... values) {
        if (node.document() == null) {
            preliminary.addAll(LocalValues.elements(Arrays.asList(values)));
        } else {
            edit(transaction -> CollectionEdits.push(transaction, node, Arrays.asList(values)));
        }
    }

    /**
     * Deletes {@code count} elements from an index onwards.
     *
     * @throws IndexOutOfBoundsException if the list has fewer; the existing ones are deleted nevertheless
     */
    public void delete(int index, int count) {
        if (node.document() == null) {
            preliminary.subList(index, index + count).clear();
        } else {
            edit(transaction -> CollectionEdits.delete(transaction, node, index, count));
        }
    }

    /** Returns a snapshot, which the caller may change without affecting the document. Lists and maps within it are unmodifiable. */
    public List<@Nullable Object> toList() {
        return CollectionEdits.values(node);
    }

    @Override
    public List<@Nullable Object> toPlain() {
        List<@Nullable Object> all = toList();
        all.replaceAll(value -> plain(value, SharedType::toPlain));
        return all;
    }

    @Override
    public String toString() {
        return String.valueOf(toPlain());
    }
}

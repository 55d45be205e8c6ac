package dev.starling.document;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A list of values and shared types. */
public final class SharedArray extends SharedType {
    private final List<@Nullable Object> early = new ArrayList<>(0);

    /** To be put into a document. */
    public SharedArray(Object... values) {
        super(new Node(Node.Kind.ARRAY, ""));
        early.addAll(LocalValues.elements(Arrays.asList(values)));
        node.early(() -> insert(0, early));
    }

    SharedArray(Node node) {
        super(node);
    }

    public int size() {
        return (int) node.length;
    }

    /** @throws IndexOutOfBoundsException when there are fewer */
    public @Nullable Object get(int index) {
        if (index < 0 || index >= node.length) {
            throw new IndexOutOfBoundsException("index " + index + " in a list of " + node.length);
        }
        Places.Place place = node.unit(index);
        return place.item().content.value(index - place.before());
    }

    /** @throws IndexOutOfBoundsException when the list is shorter */
    public void insert(int index, List<?> values) {
        if (node.document() == null) {
            early.addAll(index, LocalValues.elements(values));
        } else if (!values.isEmpty()) {
            edit(transaction -> ListEdit.insert(transaction, node, index, values));
        }
    }

    /** Appends; what several people append at the same time is not mixed with what was deleted at the end. */
    public void push(Object... values) {
        if (node.document() == null) {
            early.addAll(LocalValues.elements(Arrays.asList(values)));
        } else {
            edit(transaction -> ListEdit.push(transaction, node, Arrays.asList(values)));
        }
    }

    /** @throws IndexOutOfBoundsException when there are fewer; those that there are have gone */
    public void delete(int index, int count) {
        if (node.document() == null) {
            early.subList(index, index + count).clear();
        } else {
            edit(transaction -> ListEdit.delete(transaction, node, index, count));
        }
    }

    /** Returns a snapshot, which the caller may change without affecting the document. Lists and maps within it are unmodifiable. */
    public List<@Nullable Object> toList() {
        return ListEdit.values(node);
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

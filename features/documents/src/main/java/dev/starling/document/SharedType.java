package dev.starling.document;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The base class of the CRDT types in a document. A new instance can be filled at once, but it can be read only after
 * it has been inserted into a type that is part of a document. Shared types are not thread-safe.
 */
public abstract sealed class SharedType permits SharedText, SharedArray, SharedMap, XmlFragment, XmlHook {
    final TypeNode node;

    SharedType(TypeNode node) {
        this.node = node;
        node.view(this);
    }

    static SharedType of(TypeNode node) {
        return switch (node.kind()) {
            case TEXT, XML_TEXT -> new SharedText(node);
            case ARRAY -> new SharedArray(node);
            case MAP, UNKNOWN -> new SharedMap(node);
            case FRAGMENT -> new XmlFragment(node);
            case ELEMENT -> new XmlElement(node);
            case HOOK -> new XmlHook(node);
        };
    }

    /** Returns the node for insertion into a document, which is allowed only once. */
    TypeNode detachedNode() {
        if (node.document() != null) {
            throw new IllegalArgumentException("this shared type is already part of a document; create a new one");
        }
        return node;
    }

    /** Returns the document, and throws if this type is not part of one. */
    Document document() {
        Document document = node.document();
        if (document == null) {
            throw new IllegalStateException("this shared type is not part of a document yet; insert it into one first");
        }
        return document;
    }

    /** Runs an edit in a transaction. */
    void edit(Consumer<Transaction> edit) {
        document().edit(null, transaction -> {
            edit.accept(transaction);
            return true;
        });
    }

    /** The registration of an observer. Closing it removes the observer. */
    @FunctionalInterface
    public interface Observation extends AutoCloseable {
        @Override
        void close();
    }

    /**
     * Adds an observer, which is called once after each transaction that changes this type, on the thread that made the
     * change. Edits by the observer form a transaction of their own.
     */
    public Observation observe(Consumer<? super Change> observer) {
        node.observe(observer, false);
        return () -> node.unobserve(observer);
    }

    /** Like {@link #observe}, but also reports the changes of all nested types. */
    public Observation observeDeep(Consumer<? super Change> observer) {
        node.observe(observer, true);
        return () -> node.unobserve(observer);
    }

    /** Returns the keys and indices that lead from the root to this type. The list is empty for a root. */
    public List<Object> path() {
        return Change.path(node, null);
    }

    /** Converts a nested shared type with {@code convert}, and returns any other value unchanged. */
    static @Nullable Object plain(@Nullable Object value, Function<SharedType, @Nullable Object> convert) {
        return value instanceof SharedType type ? convert.apply(type) : value;
    }

    /** Returns a copy of the content as plain strings, lists and maps. */
    public abstract @Nullable Object toPlain();
}

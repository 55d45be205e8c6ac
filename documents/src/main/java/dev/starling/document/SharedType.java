package dev.starling.document;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Something in a document that several people can change at once. One that was just made can be filled, and becomes part of a document
 * when it is put into another one; it is read from then on.
 */
public abstract sealed class SharedType permits SharedText, SharedArray, SharedMap, XmlFragment, XmlHook {
    final Node node;

    SharedType(Node node) {
        this.node = node;
        node.view(this);
    }

    static SharedType of(Node node) {
        return switch (node.kind()) {
            case TEXT, XML_TEXT -> new SharedText(node);
            case ARRAY -> new SharedArray(node);
            case MAP, UNKNOWN -> new SharedMap(node);
            case FRAGMENT -> new XmlFragment(node);
            case ELEMENT -> new XmlElement(node);
            case HOOK -> new XmlHook(node);
        };
    }

    /** The node, for whoever puts it into a document; once. */
    Node free() {
        if (node.document() != null) {
            throw new IllegalArgumentException("it is part of a document already; make another one");
        }
        return node;
    }

    /** The document; while there is none it cannot be read. */
    Document document() {
        Document document = node.document();
        if (document == null) {
            throw new IllegalStateException("it is in no document yet: put it into one before you read it");
        }
        return document;
    }

    /** Edits in a transaction. */
    void edit(Consumer<Transaction> edit) {
        document().edit(null, transaction -> {
            edit.accept(transaction);
            return true;
        });
    }

    /** What ends telling. */
    @FunctionalInterface
    public interface Observation extends AutoCloseable {
        @Override
        void close();
    }

    /** Tells of changes here: once after each transaction, before anything else is done. Edits by the observer are a change of their own. */
    public Observation observe(Consumer<? super Change> observer) {
        node.observe(observer, false);
        return () -> node.forget(observer);
    }

    /** The same also of changes in whatever is within it. */
    public Observation observeDeep(Consumer<? super Change> observer) {
        node.observe(observer, true);
        return () -> node.forget(observer);
    }

    /** The keys and indices by which it is found from its root on; empty for a root. */
    public List<Object> path() {
        return Change.path(node, null);
    }

    /** Values as JSON has them, with shared types as plain ones. */
    static @Nullable Object plain(@Nullable Object value, Function<SharedType, @Nullable Object> convert) {
        return value instanceof SharedType type ? convert.apply(type) : value;
    }

    /** Its content as plain values: texts, lists and maps. */
    public abstract @Nullable Object toPlain();
}

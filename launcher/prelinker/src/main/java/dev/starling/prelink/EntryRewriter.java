package dev.starling.prelink;

import java.util.function.UnaryOperator;

/** Decides which entries of a jar are kept, and with what content. */
interface EntryRewriter {
    /** Returns a rewriter that keeps every entry and transforms the class files. */
    static EntryRewriter ofClasses(UnaryOperator<byte[]> transform) {
        return (name, content) -> name.endsWith(".class") ? transform.apply(content) : content;
    }

    default boolean keeps(String name) {
        return true;
    }

    byte[] rewrite(String name, byte[] content);
}

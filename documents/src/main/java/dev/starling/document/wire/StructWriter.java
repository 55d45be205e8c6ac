package dev.starling.document.wire;

import dev.starling.core.Bytes;
import org.jspecify.annotations.Nullable;

/** Takes the parts of an update in their order; each format puts them elsewhere. */
public interface StructWriter {
    /** A writer of update format 1, which providers exchange. */
    static StructWriter format1() {
        return new Format1.Writer();
    }

    /** A writer of update format 2, which is smaller for documents with much history. */
    static StructWriter format2() {
        return new Format2.Writer();
    }

    /** Numbers that both formats have at one place: how many of something follow, first clocks. */
    void number(long value);

    void client(long id);

    /** The unit to the left when something was inserted, or the item that holds a type. */
    void left(long client, long clock);

    void right(long client, long clock);

    void info(int value);

    void string(CharSequence text);

    /** Whether a parent is a root, which has a name. */
    void root(boolean named);

    void type(int number);

    void length(long value);

    void any(@Nullable Object value);

    void bytes(Bytes value);

    /** A value that format 1 has as a text. */
    void json(@Nullable Object value);

    /** A word that comes again and again: the key of a format, the name of an element. */
    void key(String word);

    /** Begins the deletions of a client. */
    void deletionsOf(long client);

    void deletion(long clock, long length);

    byte[] toBytes();
}

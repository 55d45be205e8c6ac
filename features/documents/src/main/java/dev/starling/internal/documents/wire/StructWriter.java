package dev.starling.internal.documents.wire;

import dev.starling.core.Bytes;
import org.jspecify.annotations.Nullable;

/** Encodes the fields of an update in order. The two formats lay them out differently. */
public interface StructWriter {
    /** Returns a writer of update format 1, which Yjs providers exchange. */
    static StructWriter format1() {
        return new UpdateFormat1.Writer();
    }

    /** Returns a writer of update format 2, which is smaller for documents with a long history. */
    static StructWriter format2() {
        return new UpdateFormat2.Writer();
    }

    /** Writes a number that has no column of its own, such as a count or a first clock. */
    void number(long value);

    void client(long id);

    /** Writes the id of a left origin, or of the item that holds the parent type. */
    void left(long client, long clock);

    void right(long client, long clock);

    void info(int value);

    void string(CharSequence text);

    /** Writes whether the parent is a named root. */
    void root(boolean named);

    void type(int number);

    void length(long value);

    void any(@Nullable Object value);

    void bytes(Bytes value);

    /** Writes a value that format 1 encodes as JSON. */
    void json(@Nullable Object value);

    /** Writes a frequently repeated string, such as an attribute key or an element name. */
    void key(String word);

    /** Starts the delete set of a client. */
    void deletionsOf(long client);

    void deletion(long clock, long length);

    byte[] toBytes();
}

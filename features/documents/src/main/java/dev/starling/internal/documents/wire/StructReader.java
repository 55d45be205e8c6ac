package dev.starling.internal.documents.wire;

import dev.starling.core.Bytes;
import org.jspecify.annotations.Nullable;

/** Decodes the fields of an update that a {@link StructWriter} of the same format has written. */
public interface StructReader {
    static StructReader format1(byte[] update) {
        return new UpdateFormat1.Reader(new ByteReader(update));
    }

    static StructReader format2(byte[] update) {
        return new UpdateFormat2.Reader(new ByteReader(update));
    }

    /** Returns the underlying reader, which also counts the memory of the decoded values. */
    ByteReader in();

    /** Reads a value in the legacy encoding, which is a JSON string. */
    default @Nullable Object jsonText() {
        String text = string();
        in().weigh(Values.weight(null));
        return text.equals("undefined") ? Undefined.VALUE : Values.json(text, in());
    }

    long number();

    long client();

    /** Reads the client of a left origin. Its clock follows. */
    long leftClient();

    long leftClock();

    long rightClient();

    long rightClock();

    int info();

    String string();

    boolean root();

    int type();

    long length();

    @Nullable
    Object any();

    Bytes bytes();

    @Nullable
    Object json();

    String key();

    long deletionsOf();

    long deletionClock();

    long deletionLength();
}

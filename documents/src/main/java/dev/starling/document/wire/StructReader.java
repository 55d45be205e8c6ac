package dev.starling.document.wire;

import dev.starling.core.Bytes;
import org.jspecify.annotations.Nullable;

/** Reads what a {@link StructWriter} of the same format writes. */
public interface StructReader {
    static StructReader format1(byte[] update) {
        return new Format1.Reader(new ByteReader(update));
    }

    static StructReader format2(byte[] update) {
        return new Format2.Reader(new ByteReader(update));
    }

    /** Where values are read, and what all that was read weighs. */
    ByteReader in();

    /** A value of documents of old versions: a text that has JSON. */
    default @Nullable Object jsonText() {
        String text = string();
        in().weigh(Values.weight(null));
        return text.equals("undefined") ? Undefined.VALUE : Values.json(text, in());
    }

    long number();

    long client();

    /** The client of a unit to the left; its clock comes next. */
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

package dev.starling.ipld;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Reads the items of DAG-CBOR (RFC 8949 with definite lengths only) one head at a time, so that nesting needs no stack. */
public final class CborReader {
    static final int UNSIGNED = 0;
    static final int BYTES = 2;
    static final int TEXT = 3;
    static final int ARRAY = 4;
    static final int MAP = 5;
    static final int TAG = 6;
    static final int CID_TAG = 42;

    private final ByteBuffer in;
    private int major;
    private long argument;

    CborReader(ByteBuffer data) {
        in = data.slice();
    }

    /** Returns the links of a DAG-CBOR block in the order of their appearance. */
    public static List<Link> links(ByteBuffer block) {
        return new CborReader(block)
                .linksOfItem().stream()
                        .map(cid -> new Link(cid, Bytes.EMPTY, 0))
                        .toList();
    }

    /** Skips one item with everything that is nested in it, and returns its links. */
    List<Cid> linksOfItem() {
        List<Cid> links = new ArrayList<>();
        for (long open = 1; open > 0; open--) {
            readHead();
            switch (major) {
                case BYTES, TEXT -> {
                    int length = boundedArgument();
                    in.position(in.position() + length);
                }
                case ARRAY -> open += boundedArgument();
                case MAP -> open += 2L * boundedArgument();
                case TAG -> links.add(link());
                default -> {} // The head is the whole number or simple value.
            }
        }
        return links;
    }

    private Cid link() {
        if (argument != CID_TAG) {
            throw new IllegalArgumentException("DAG-CBOR does not allow the tag " + argument);
        }
        Bytes value = string(BYTES);
        if (value.isEmpty() || value.at(0) != 0) {
            throw new IllegalArgumentException("a DAG-CBOR link does not begin with a zero byte");
        }
        return Cid.of(value.slice(1, value.length()));
    }

    /** Reads the head of an item of the given major type, and returns its value or length. */
    long expect(int expected) {
        readHead();
        if (major != expected) {
            throw new IllegalArgumentException("a CBOR item has the major type " + major + " instead of " + expected);
        }
        return argument;
    }

    Bytes string(int expected) {
        expect(expected);
        byte[] value = new byte[boundedArgument()];
        in.get(value);
        return Bytes.wrap(value);
    }

    /** Every element and every byte takes at least one byte of the input. */
    private int boundedArgument() {
        if (argument < 0 || argument > in.remaining()) {
            throw new IllegalArgumentException("a CBOR item is longer than its block");
        }
        return (int) argument;
    }

    private void readHead() {
        int first = nextByte();
        int info = first & 31;
        if (info > 27) {
            throw new IllegalArgumentException("DAG-CBOR does not allow indefinite or reserved lengths");
        }
        major = first >>> 5;
        argument = info < 24 ? info : 0;
        for (int left = info < 24 ? 0 : 1 << (info - 24); left > 0; left--) {
            argument = argument << 8 | nextByte();
        }
    }

    private int nextByte() {
        if (!in.hasRemaining()) {
            throw new IllegalArgumentException("the block ends inside a CBOR item");
        }
        return in.get() & 0xff;
    }
}

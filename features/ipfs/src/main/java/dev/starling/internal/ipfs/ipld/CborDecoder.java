package dev.starling.internal.ipfs.ipld;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import dev.starling.internal.core.util.CborReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * Decodes DAG-CBOR and plain CBOR (RFC 8949) into values. As the DAG-CBOR specification allows for existing data, it accepts unsorted keys,
 * long heads and short floats.
 */
final class CborDecoder {
    static final int CID_TAG = 42;

    private final CborReader in;
    private final boolean dag;
    private final DecodingBudget budget = new DecodingBudget();

    private CborDecoder(CborReader in, boolean dag) {
        this.in = in;
        this.dag = dag;
    }

    /** Decodes a block. Plain CBOR may have indefinite lengths, and has no links. */
    static Value decode(ByteBuffer block, boolean dag) {
        CborReader in = dag ? CborReader.definite(block) : CborReader.withIndefiniteLengths(block);
        Value value = new CborDecoder(in, dag).value(0);
        in.finish();
        return value;
    }

    private Value value(int depth) {
        budget.count(depth);
        int major = in.readHead();
        return switch (major) {
            case CborReader.UNSIGNED, CborReader.NEGATIVE -> new Value.Int(major == CborReader.NEGATIVE, in.argument());
            case CborReader.BYTES -> new Value.Binary(Bytes.wrap(in.content()));
            case CborReader.TEXT -> new Value.Text(Bytes.wrap(in.content()));
            case CborReader.ARRAY -> list(depth);
            case CborReader.MAP -> map(depth);
            case CborReader.TAG -> new Value.Reference(link(in, dag));
            default -> simple();
        };
    }

    private Value list(int depth) {
        List<Value> items = new ArrayList<>();
        for (int length = in.length(); in.hasMore(items.size(), length); ) {
            items.add(value(depth + 1));
        }
        return new Value.Items(items);
    }

    private Value map(int depth) {
        SequencedMap<Bytes, Value> fields = new LinkedHashMap<>();
        for (int length = in.length(); in.hasMore(fields.size(), length); ) {
            Bytes key = Bytes.wrap(in.string(CborReader.TEXT));
            if (fields.put(key, value(depth + 1)) != null) {
                throw new IllegalArgumentException("a map has the key \"" + key.text() + "\" twice");
            }
        }
        return new Value.Fields(fields);
    }

    private Value simple() {
        return switch (in.info()) {
            case CborReader.FALSE, CborReader.TRUE -> new Value.Bool(in.info() == CborReader.TRUE);
            case CborReader.NULL, CborReader.UNDEFINED -> new Value.Null();
            case CborReader.FLOAT_16 -> new Value.Real(Float.float16ToFloat((short) in.argument()));
            case CborReader.FLOAT_32 -> new Value.Real(Float.intBitsToFloat((int) in.argument()));
            case CborReader.FLOAT_64 -> new Value.Real(Double.longBitsToDouble(in.argument()));
            default -> throw new IllegalArgumentException("IPLD does not allow the simple value " + in.argument());
        };
    }

    /**
     * Skips one DAG-CBOR item with everything that is nested in it, and returns its links. It needs no stack, so it has no limits.
     *
     * @param in a reader that accepts only {@linkplain CborReader#definite definite} lengths
     */
    static List<Cid> linksOfItem(CborReader in) {
        List<Cid> links = new ArrayList<>();
        for (long open = 1; open > 0; open--) {
            switch (in.readHead()) {
                case CborReader.BYTES, CborReader.TEXT -> in.skipContent();
                case CborReader.ARRAY -> open += in.length();
                case CborReader.MAP -> open += 2L * in.length();
                case CborReader.TAG -> links.add(link(in, /* dag= */ true));
                default -> {} // The head is the whole number or simple value.
            }
        }
        return links;
    }

    private static Cid link(CborReader in, boolean dag) {
        if (in.argument() != CID_TAG || !dag) {
            throw new IllegalArgumentException((dag ? "DAG-CBOR does not allow" : "the IPLD codec cbor does not allow")
                    + " the tag " + in.argument());
        }
        byte[] value = in.string(CborReader.BYTES);
        if (value.length == 0 || value[0] != 0) {
            throw new IllegalArgumentException("a DAG-CBOR link does not begin with a zero byte");
        }
        return Cid.of(Bytes.of(value, 1, value.length - 1));
    }
}

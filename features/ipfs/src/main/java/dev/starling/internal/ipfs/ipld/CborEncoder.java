package dev.starling.internal.ipfs.ipld;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import dev.starling.internal.core.util.CborReader;
import dev.starling.internal.core.util.CborWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/** Encodes values as DAG-CBOR or as plain CBOR, with the shortest heads and 64-bit floats (DAG-CBOR specification, Strictness). */
final class CborEncoder {
    private static final Comparator<Bytes> KEY_ORDER =
            Comparator.comparingInt(Bytes::length).thenComparing(Comparator.naturalOrder());

    private final CborWriter out = new CborWriter();
    private final boolean dag;

    private CborEncoder(boolean dag) {
        this.dag = dag;
    }

    /** Encodes a value. Plain CBOR keeps the order of each map, and has no links. */
    static Bytes encode(Value value, boolean dag) {
        CborEncoder encoder = new CborEncoder(dag);
        encoder.write(value);
        return Bytes.wrap(encoder.out.toArray());
    }

    private void write(Value value) {
        switch (value) {
            case Value.Null() -> out.head(CborReader.SIMPLE, CborReader.NULL);
            case Value.Bool(boolean truth) -> out.head(CborReader.SIMPLE, truth ? CborReader.TRUE : CborReader.FALSE);
            case Value.Int(boolean negative, long argument) ->
                out.head(negative ? CborReader.NEGATIVE : CborReader.UNSIGNED, argument);
            case Value.Real(double number) -> out.float64(number);
            case Value.Text(Bytes utf8) -> string(CborReader.TEXT, utf8);
            case Value.Binary(Bytes bytes) -> string(CborReader.BYTES, bytes);
            case Value.Items(List<Value> items) -> {
                out.head(CborReader.ARRAY, items.size());
                items.forEach(this::write);
            }
            case Value.Fields(SequencedMap<Bytes, Value> fields) -> map(fields);
            case Value.Reference(Cid cid) -> link(cid);
        }
    }

    private void map(Map<Bytes, Value> fields) {
        List<Map.Entry<Bytes, Value>> entries = new ArrayList<>(fields.entrySet());
        if (dag) {
            entries.sort(Map.Entry.comparingByKey(KEY_ORDER));
        }
        out.head(CborReader.MAP, entries.size());
        for (Map.Entry<Bytes, Value> entry : entries) {
            string(CborReader.TEXT, entry.getKey());
            write(entry.getValue());
        }
    }

    private void link(Cid cid) {
        if (!dag) {
            throw new IllegalArgumentException("it contains a link, which needs dag-cbor or dag-json");
        }
        out.head(CborReader.TAG, CborDecoder.CID_TAG);
        string(CborReader.BYTES, Bytes.concat(Bytes.of((byte) 0), cid.bytes()));
    }

    private void string(int major, Bytes content) {
        out.string(major, content.backingArray());
    }
}

package dev.starling.internal.ipfs.ipld;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/** A value of the IPLD data model (ipld.io/docs/data-model/kinds), which the codecs decode and encode. */
public sealed interface Value {
    /** The null value. */
    record Null() implements Value {}

    /** True or false. */
    record Bool(boolean value) implements Value {}

    /**
     * An integer in the range of CBOR.
     *
     * @param argument an unsigned number, which is the integer itself, or -1 minus the integer if that is negative
     */
    record Int(boolean negative, long argument) implements Value {}

    /** A finite floating-point number. */
    record Real(double value) implements Value {
        public Real {
            if (!Double.isFinite(value)) {
                throw new IllegalArgumentException("the IPLD data model does not allow the number " + value);
            }
        }
    }

    /** A string. It is kept as bytes, because the names in dag-pb and CBOR need not be valid UTF-8. */
    record Text(Bytes utf8) implements Value {}

    /** A sequence of bytes. */
    record Binary(Bytes bytes) implements Value {}

    /** A list. */
    record Items(List<Value> items) implements Value {}

    /** A map from strings to values, in the order of the block. */
    record Fields(SequencedMap<Bytes, Value> fields) implements Value {}

    /** A link to another block. */
    record Reference(Cid cid) implements Value {}

    /** Returns the value that a path segment selects: a field of a map, or the item of a list with that decimal index. */
    default Optional<Value> child(Bytes segment) {
        if (this instanceof Fields map) {
            return Optional.ofNullable(map.fields().get(segment));
        }
        if (this instanceof Items list && segment.text().matches("[0-9]{1,9}")) {
            int index = Integer.parseInt(segment.text());
            return index < list.items().size() ? Optional.of(list.items().get(index)) : Optional.empty();
        }
        return Optional.empty();
    }
}

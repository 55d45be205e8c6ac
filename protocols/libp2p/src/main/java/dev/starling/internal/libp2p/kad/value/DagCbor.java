package dev.starling.internal.libp2p.kad.value;

import dev.starling.core.Bytes;
import dev.starling.internal.core.util.CborReader;
import dev.starling.internal.core.util.CborWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/**
 * The subset of DAG-CBOR (IPLD specs, DAG-CBOR; RFC 8949) that IPNS records need: one map from text keys to unsigned
 * integers and byte strings. Values of other types are skipped.
 */
final class DagCbor {
    private static final int DEPTH_MAX = 16;

    private DagCbor() {}

    /** Writes a map. The caller must add the keys in DAG-CBOR order, which puts shorter keys first. */
    static final class Writer {
        private final CborWriter out = new CborWriter();

        Writer(int entries) {
            out.head(CborReader.MAP, entries);
        }

        private void text(String value) {
            out.string(CborReader.TEXT, value.getBytes(StandardCharsets.UTF_8));
        }

        /**
         * Adds an integer entry.
         *
         * @param value a non-negative number
         */
        Writer with(String key, long value) {
            text(key);
            out.head(CborReader.UNSIGNED, value);
            return this;
        }

        Writer with(String key, Bytes value) {
            text(key);
            out.string(CborReader.BYTES, value.backingArray());
            return this;
        }

        Bytes end() {
            return Bytes.wrap(out.toArray());
        }
    }

    /** The integer and byte string entries of a map, by key. */
    record Fields(Map<String, Long> numbers, Map<String, Bytes> bytes) {
        /**
         * Returns an integer entry.
         *
         * @throws IllegalArgumentException if the entry is missing
         */
        long number(String key) {
            Long value = numbers.get(key);
            if (value == null) {
                throw new IllegalArgumentException("the IPNS record lacks the integer field " + key);
            }
            return value;
        }

        /**
         * Returns a byte string entry.
         *
         * @throws IllegalArgumentException if the entry is missing
         */
        Bytes bytes(String key) {
            Bytes value = bytes.get(key);
            if (value == null) {
                throw new IllegalArgumentException("the IPNS record lacks the byte string field " + key);
            }
            return value;
        }
    }

    /**
     * Decodes a map.
     *
     * @throws IllegalArgumentException if the bytes are not a DAG-CBOR map
     */
    static Fields read(Bytes encoded) {
        CborReader in = CborReader.definite(ByteBuffer.wrap(encoded.backingArray()));
        Fields fields = new Fields(new HashMap<>(), new HashMap<>());
        in.expect(CborReader.MAP);
        for (int left = in.length(); left > 0; left--) {
            String key = Bytes.wrap(in.string(CborReader.TEXT)).text();
            int major = readHead(in);
            switch (major) {
                case CborReader.UNSIGNED -> fields.numbers.put(key, in.argument());
                case CborReader.BYTES -> fields.bytes.put(key, Bytes.wrap(in.content()));
                default -> skip(in, major, 0);
            }
        }
        in.finish();
        return fields;
    }

    private static int readHead(CborReader in) {
        int major = in.readHead();
        // The highest bit of a float is its sign.
        if (in.argument() < 0 && major != CborReader.SIMPLE) {
            throw new IllegalArgumentException("a number in the IPNS record exceeds 2^63-1");
        }
        return major;
    }

    /** Skips the rest of the item whose head has been read. */
    private static void skip(CborReader in, int major, int depth) {
        if (depth > DEPTH_MAX) {
            throw new IllegalArgumentException("the IPNS record's data is nested too deeply");
        }
        long nested = 0;
        switch (major) {
            case CborReader.BYTES, CborReader.TEXT -> in.skipContent();
            case CborReader.ARRAY -> nested = in.length();
            case CborReader.MAP -> nested = 2L * in.length();
            case CborReader.TAG -> nested = 1;
            default -> {} // The head is the whole number or simple value.
        }
        for (; nested > 0; nested--) {
            skip(in, readHead(in), depth + 1);
        }
    }
}

package dev.starling.kad.value;

import dev.starling.core.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/**
 * The subset of DAG-CBOR (IPLD specs, DAG-CBOR; RFC 8949) that IPNS records need: one map from text keys to unsigned
 * integers and byte strings. Values of other types are skipped.
 */
final class DagCbor {
    private static final int UNSIGNED = 0;
    private static final int NEGATIVE = 1;
    private static final int BYTES = 2;
    private static final int TEXT = 3;
    private static final int LIST = 4;
    private static final int MAP = 5;
    private static final int TAG = 6;
    private static final int DEPTH_MAX = 16;

    private DagCbor() {}

    /** Writes a map. The caller must add the keys in DAG-CBOR order, which puts shorter keys first. */
    static final class Writer {
        private final ByteArrayOutputStream out = new ByteArrayOutputStream(128);

        Writer(int entries) {
            head(MAP, entries);
        }

        private void head(int major, long value) {
            int type = major << 5;
            if (value < 24) {
                out.write(type | (int) value);
                return;
            }
            int bytes = value < 1 << 8 ? 1 : value < 1 << 16 ? 2 : value < 1L << 32 ? 4 : 8;
            out.write(type | (24 + Integer.numberOfTrailingZeros(bytes)));
            for (int i = bytes - 1; i >= 0; i--) {
                out.write((int) (value >>> (8 * i)));
            }
        }

        private void text(String value) {
            byte[] text = value.getBytes(StandardCharsets.UTF_8);
            head(TEXT, text.length);
            out.writeBytes(text);
        }

        /**
         * Adds an integer entry.
         *
         * @param value a non-negative number
         */
        Writer with(String key, long value) {
            text(key);
            head(UNSIGNED, value);
            return this;
        }

        Writer with(String key, Bytes value) {
            text(key);
            head(BYTES, value.length());
            out.writeBytes(value.backingArray());
            return this;
        }

        Bytes end() {
            return Bytes.wrap(out.toByteArray());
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
        Reader in = new Reader(encoded);
        Fields fields = new Fields(new HashMap<>(), new HashMap<>());
        int entries = in.count(MAP);
        for (int i = 0; i < entries; i++) {
            String key = in.content(in.count(TEXT)).text();
            switch (in.peek()) {
                case UNSIGNED -> fields.numbers.put(key, in.head(UNSIGNED));
                case BYTES -> fields.bytes.put(key, in.content(in.count(BYTES)));
                default -> in.skip(0);
            }
        }
        if (in.at != encoded.length()) {
            throw new IllegalArgumentException("the IPNS record's data has trailing bytes after its CBOR map");
        }
        return fields;
    }

    private static final class Reader {
        private final Bytes in;
        private int at;

        Reader(Bytes in) {
            this.in = in;
        }

        private int next() {
            if (at == in.length()) {
                throw new IllegalArgumentException("the IPNS record's data is truncated");
            }
            return in.at(at++) & 0xff;
        }

        int peek() {
            int type = next() >>> 5;
            at--;
            return type;
        }

        long head(int major) {
            int first = next();
            if (first >>> 5 != major) {
                throw new IllegalArgumentException(
                        "the IPNS record's data has CBOR major type " + (first >>> 5) + " instead of " + major);
            }
            int low = first & 31;
            if (low < 24) {
                return low;
            }
            if (low > 27) {
                throw new IllegalArgumentException("the IPNS record's data uses an indefinite or reserved CBOR length");
            }
            long value = 0;
            for (int i = 0; i < 1 << (low - 24); i++) {
                value = value << 8 | next();
            }
            if (value < 0) {
                throw new IllegalArgumentException("a number in the IPNS record exceeds 2^63-1");
            }
            return value;
        }

        int count(int major) {
            long count = head(major);
            if (count > in.length() - at) {
                throw new IllegalArgumentException("the IPNS record's data is truncated");
            }
            return (int) count;
        }

        Bytes content(int length) {
            at += length;
            return in.slice(at - length, at);
        }

        void skip(int depth) {
            if (depth > DEPTH_MAX) {
                throw new IllegalArgumentException("the IPNS record's data is nested too deeply");
            }
            int type = peek();
            switch (type) {
                case UNSIGNED, NEGATIVE -> head(type);
                case BYTES, TEXT -> content(count(type));
                case LIST, MAP -> {
                    int items = count(type) * (type == MAP ? 2 : 1);
                    for (int i = 0; i < items; i++) {
                        skip(depth + 1);
                    }
                }
                case TAG -> {
                    head(TAG);
                    skip(depth + 1);
                }
                default -> head(type);
            }
        }
    }
}

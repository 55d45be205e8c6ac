package dev.starling.kad.value;

import dev.starling.core.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/**
 * As much of DAG-CBOR (IPLD specs, DAG-CBOR; RFC 8949) as a record of a name needs: one map from texts to numbers and bytes. Whatever else
 * is in it is passed over.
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

    /** Writes a map, whose keys have to come in the order of DAG-CBOR: the shorter one first. */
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

        /** @param value 0 or more */
        Writer with(String key, long value) {
            text(key);
            head(UNSIGNED, value);
            return this;
        }

        Writer with(String key, Bytes value) {
            text(key);
            head(BYTES, value.length());
            out.writeBytes(value.shared());
            return this;
        }

        Bytes end() {
            return Bytes.wrap(out.toByteArray());
        }
    }

    /** The numbers and the bytes of a map, by their keys. */
    record Fields(Map<String, Long> numbers, Map<String, Bytes> bytes) {
        /** @throws IllegalArgumentException where there is none */
        long number(String key) {
            Long value = numbers.get(key);
            if (value == null) {
                throw new IllegalArgumentException("the record has no number " + key);
            }
            return value;
        }

        /** @throws IllegalArgumentException where there are none */
        Bytes bytes(String key) {
            Bytes value = bytes.get(key);
            if (value == null) {
                throw new IllegalArgumentException("the record has no bytes " + key);
            }
            return value;
        }
    }

    /** @throws IllegalArgumentException when this is no map in DAG-CBOR */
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
            throw new IllegalArgumentException("something follows the record's map");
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
                throw new IllegalArgumentException("the record's data is cut off");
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
                        "the record's data has the type " + (first >>> 5) + " instead of " + major);
            }
            int low = first & 31;
            if (low < 24) {
                return low;
            }
            if (low > 27) {
                throw new IllegalArgumentException("the record's data has a length of no definite size");
            }
            long value = 0;
            for (int i = 0; i < 1 << (low - 24); i++) {
                value = value << 8 | next();
            }
            if (value < 0) {
                throw new IllegalArgumentException("a number in the record is beyond 2^63-1");
            }
            return value;
        }

        int count(int major) {
            long count = head(major);
            if (count > in.length() - at) {
                throw new IllegalArgumentException("the record's data is cut off");
            }
            return (int) count;
        }

        Bytes content(int length) {
            at += length;
            return in.slice(at - length, at);
        }

        void skip(int depth) {
            if (depth > DEPTH_MAX) {
                throw new IllegalArgumentException("the record's data is nested too deeply");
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

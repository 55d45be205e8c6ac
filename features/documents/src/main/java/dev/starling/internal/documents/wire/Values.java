package dev.starling.internal.documents.wire;

import dev.starling.core.Bytes;
import dev.starling.document.MalformedUpdate;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Converts plain values, and encodes them in lib0's "any" format: a type tag followed by the content. */
public final class Values {
    /** The maximum nesting depth of a value. */
    static final int DEPTH_MAX = 1000;

    /** Limits the initial capacity of a list, because each level of nested lists could claim all remaining bytes. */
    private static final int RESERVED_MAX = 16;

    private static final long WHOLE_MAX = 1L << 53;
    private static final long INDEX_MAX = 0xffff_fffeL;

    /** The approximate memory use of a value without its characters, in bytes: an object and a reference to it. */
    private static final int WEIGHT = 48;
    /** The additional memory use of a map, in bytes. */
    private static final int MAP_WEIGHT = 128;

    private Values() {}

    /** Returns the approximate memory use of a value in bytes. */
    public static long weight(@Nullable Object value) {
        if (value instanceof String text) {
            return WEIGHT + 2L * text.length();
        }
        if (value instanceof Bytes bytes) {
            return (long) WEIGHT + bytes.length();
        }
        long weight = WEIGHT;
        if (value instanceof Number) {
            return weight;
        }
        if (value instanceof List<?> list) {
            for (Object each : list) {
                weight += weight(each);
            }
        } else if (value instanceof Map<?, ?> map) {
            weight += MAP_WEIGHT;
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                weight += WEIGHT + weight(entry.getKey()) + weight(entry.getValue());
            }
        }
        return weight;
    }

    /** Parses JSON, and counts its values against the reader's memory limit before they are created. */
    static @Nullable Object json(String text, ByteReader from) {
        for (int i = 0; i < text.length(); i++) {
            switch (text.charAt(i)) {
                case '{' -> from.weigh(MAP_WEIGHT);
                case '[', ',', ':' -> from.weigh(WEIGHT);
                default -> {}
            }
        }
        return unmodifiable(Json.parse(text));
    }

    /**
     * Makes a parsed value unmodifiable. Documents return their stored values, and changing one would alter this
     * replica without an update.
     */
    private static @Nullable Object unmodifiable(@Nullable Object parsed) {
        if (parsed instanceof List<?> list) {
            List<@Nullable Object> all = new ArrayList<>(list.size());
            list.forEach(each -> all.add(unmodifiable(each)));
            return Collections.unmodifiableList(all);
        }
        if (parsed instanceof Map<?, ?> map) {
            Map<String, @Nullable Object> all = new LinkedHashMap<>();
            map.forEach((key, each) -> all.put(String.valueOf(key), unmodifiable(each)));
            return CompactMap.of(all);
        }
        return parsed;
    }

    /**
     * Converts a value to the form that every copy of a document will have. Numbers become Long or Double, byte arrays become
     * {@link Bytes}, lists and maps become unmodifiable copies, and an unpaired surrogate becomes U+FFFD because UTF-8 cannot carry it.
     *
     * @throws IllegalArgumentException if the value has an unsupported type, or is a number that the wire format cannot carry exactly
     */
    public static @Nullable Object of(@Nullable Object given) {
        if (given instanceof String text) {
            return wellFormed(text);
        }
        if (given instanceof Integer whole) {
            return whole.longValue();
        }
        return given instanceof Long whole && whole.intValue() == whole.longValue() ? given : of(given, 0);
    }

    private static @Nullable Object of(@Nullable Object given, int depth) {
        if (depth > DEPTH_MAX) {
            throw new IllegalArgumentException(
                    "a value must not have more than " + DEPTH_MAX + " levels, or contain itself");
        }
        return switch (given) {
            case null -> null;
            case String text -> wellFormed(text);
            case Boolean truth -> truth;
            case Undefined undefined -> undefined;
            case BigInteger big -> bigInt(big);
            case Bytes bytes -> bytes;
            case byte[] bytes -> Bytes.wrap(bytes.clone());
            case Number number -> exact(number);
            case Character one -> wellFormed(one.toString());
            case List<?> list -> {
                List<@Nullable Object> all = new ArrayList<>(list.size());
                for (Object each : list) {
                    all.add(of(each, depth + 1));
                }
                yield Collections.unmodifiableList(all);
            }
            case Map<?, ?> map -> {
                Map<String, @Nullable Object> all = new LinkedHashMap<>();
                map.forEach((key, value) -> {
                    String name = wellFormed(String.valueOf(key));
                    if (all.containsKey(name)) {
                        throw new IllegalArgumentException(
                                "two keys of a map both become \"" + name + "\" in a document; use distinct strings");
                    }
                    all.put(name, of(value, depth + 1));
                });
                yield CompactMap.of(ordered(all));
            }
            default ->
                throw new IllegalArgumentException("a " + given.getClass().getSimpleName()
                        + " cannot be in a document; convert it to a text, number, boolean, bytes, list or map");
        };
    }

    private static String wellFormed(String text) {
        char[] repaired = null;
        for (int i = 0; i < text.length(); i++) {
            if (!Character.isSurrogate(text.charAt(i))) {
                continue;
            }
            if (Character.isSupplementaryCodePoint(text.codePointAt(i))) {
                i++;
            } else {
                repaired = repaired == null ? text.toCharArray() : repaired;
                repaired[i] = '\ufffd';
            }
        }
        return repaired == null ? text : new String(repaired);
    }

    private static BigInteger bigInt(BigInteger big) {
        if (big.bitLength() >= Long.SIZE) {
            throw new IllegalArgumentException("the integer " + big
                    + " does not fit the signed 64 bits of a document's BigInt; store it as a string");
        }
        return big;
    }

    private static Object exact(Number number) {
        double value = number.doubleValue();
        boolean exact = switch (number) {
            case Double any -> true;
            case Float any -> true;
            case BigDecimal decimal ->
                Double.isFinite(value) && BigDecimal.valueOf(value).compareTo(decimal) == 0;
            default -> Math.abs(value) <= WHOLE_MAX && (long) value == number.longValue();
        };
        if (!exact) {
            throw new IllegalArgumentException(
                    "the number " + number + " would be rounded in a document, whose numbers are"
                            + " JavaScript's (integers up to 2^53); store it as a string, or as a BigInteger in a map");
        }
        return number(value);
    }

    /** Returns a JavaScript number as a Long if it is whole, and as a Double otherwise. */
    static Object number(double value) {
        boolean whole = value == Math.rint(value) && Math.abs(value) <= WHOLE_MAX;
        return whole && !isNegativeZero(value) ? (Object) (long) value : (Object) value;
    }

    private static boolean isNegativeZero(double value) {
        return value == 0 && Double.doubleToRawLongBits(value) != 0;
    }

    /** Orders fields as JavaScript does: keys that look like array indices come first, in ascending order. */
    static Map<String, @Nullable Object> ordered(Map<String, @Nullable Object> fields) {
        Map<Long, String> indices = new TreeMap<>();
        for (String key : fields.keySet()) {
            if (isIndex(key)) {
                indices.put(Long.parseLong(key), key);
            }
        }
        if (indices.isEmpty()) {
            return fields;
        }
        Map<String, @Nullable Object> ordered = new LinkedHashMap<>();
        indices.values().forEach(key -> ordered.put(key, fields.get(key)));
        fields.forEach((key, value) -> {
            if (!isIndex(key)) {
                ordered.put(key, value);
            }
        });
        return ordered;
    }

    private static boolean isIndex(String key) {
        int length = key.length();
        if (length == 0 || length > 10 || (length > 1 && key.charAt(0) == '0')) {
            return false;
        }
        for (int i = 0; i < length; i++) {
            if (key.charAt(i) < '0' || key.charAt(i) > '9') {
                return false;
            }
        }
        return Long.parseLong(key) <= INDEX_MAX;
    }

    /** Encodes a value that {@link #of} has returned. */
    public static void write(ByteWriter out, @Nullable Object value) {
        if (value instanceof Long whole && Math.abs(whole) <= Integer.MAX_VALUE) {
            out.u8(125);
            out.varInt(whole);
            return;
        }
        switch (value) {
            case null -> out.u8(126);
            case Undefined undefined -> out.u8(127);
            case Boolean truth -> out.u8(truth ? 120 : 121);
            case String text -> {
                out.u8(119);
                out.string(text);
            }
            case Long whole -> write(out, whole.doubleValue());
            case Double number -> write(out, number.doubleValue());
            case BigInteger big -> {
                out.u8(122);
                out.bigEndian(bigInt(big).longValue(), Long.BYTES);
            }
            case Bytes bytes -> {
                out.u8(116);
                out.block(bytes.backingArray());
            }
            case List<?> list -> {
                out.u8(117);
                out.varUint(list.size());
                list.forEach(each -> write(out, each));
            }
            case Map<?, ?> map -> {
                out.u8(118);
                out.varUint(map.size());
                map.forEach((key, each) -> {
                    out.string((String) key);
                    write(out, each);
                });
            }
            default ->
                throw new IllegalArgumentException("a document cannot store a value of this type: " + value.getClass());
        }
    }

    private static void write(ByteWriter out, double number) {
        if (isNegativeZero(number)) {
            out.u8(125);
            out.varInt(0, true);
        } else if ((float) number == number) {
            out.u8(124);
            out.bigEndian(Float.floatToIntBits((float) number), Float.BYTES);
        } else {
            out.u8(123);
            out.bigEndian(Double.doubleToLongBits(number), Double.BYTES);
        }
    }

    public static @Nullable Object read(ByteReader in) {
        return read(in, 0);
    }

    private static @Nullable Object read(ByteReader in, int depth) {
        if (depth > DEPTH_MAX) {
            throw new MalformedUpdate("cannot decode a value with more than " + DEPTH_MAX + " levels of nesting");
        }
        int tag = in.u8();
        in.weigh(tag == 118 ? MAP_WEIGHT : WEIGHT);
        return switch (tag) {
            case 127 -> Undefined.VALUE;
            case 126 -> null;
            case 125 -> {
                long whole = in.varInt();
                yield whole == ByteReader.NEGATIVE_ZERO ? (Object) (-0.0) : (Object) whole;
            }
            case 124 -> number(Float.intBitsToFloat((int) in.bigEndian(Float.BYTES)));
            case 123 -> number(Double.longBitsToDouble(in.bigEndian(Double.BYTES)));
            case 122 -> BigInteger.valueOf(in.bigEndian(Long.BYTES));
            case 121 -> false;
            case 120 -> true;
            case 119 -> in.string();
            case 118 -> {
                int size = in.count();
                Map<String, @Nullable Object> map = new LinkedHashMap<>();
                for (int i = 0; i < size; i++) {
                    map.put(in.string(), read(in, depth + 1));
                }
                yield CompactMap.of(ordered(map));
            }
            case 117 -> {
                int size = in.count();
                List<@Nullable Object> list = new ArrayList<>(Math.min(size, RESERVED_MAX));
                for (int i = 0; i < size; i++) {
                    list.add(read(in, depth + 1));
                }
                yield Collections.unmodifiableList(list);
            }
            case 116 -> Bytes.wrap(in.block());
            default -> throw new MalformedUpdate("cannot decode a value of the unknown kind " + tag);
        };
    }
}

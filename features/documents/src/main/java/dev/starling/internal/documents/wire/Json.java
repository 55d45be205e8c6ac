package dev.starling.internal.documents.wire;

import dev.starling.core.Bytes;
import dev.starling.document.MalformedUpdate;
import dev.starling.internal.core.json.JsonValueReader;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A JSON codec whose output is identical to JavaScript's, including the notation of numbers and minimal escaping. Yjs
 * uses it for embedded values, formatting attributes and awareness states.
 */
public final class Json {
    private static final char[] HEX = "0123456789abcdef".toCharArray();
    /** JavaScript uses an exponent from 10^21 upwards. */
    private static final int DIGITS_MAX = 21;

    /** An empty array or object may lie at the greatest depth of a value. */
    private static final JsonValueReader READER = new JsonValueReader(Values.DEPTH_MAX + 1, new JavaScriptValues());

    private Json() {}

    /**
     * Returns the JSON text of a value. Undefined fields are omitted, and values that JSON cannot represent become
     * {@code null}.
     */
    public static String write(@Nullable Object value) {
        StringBuilder out = new StringBuilder();
        write(out, value);
        return out.toString();
    }

    /**
     * Checks a value that {@link Values#of} has returned.
     *
     * @throws IllegalArgumentException if {@link #write} would turn a part of it into something else
     */
    public static void requireExact(@Nullable Object value) {
        if (value instanceof List<?> list) {
            list.forEach(Json::requireExact);
        } else if (value instanceof Map<?, ?> map) {
            map.values().forEach(Json::requireExact);
        } else if (value instanceof BigInteger
                || value instanceof Bytes
                || (value instanceof Double number && !Double.isFinite(number))) {
            throw new IllegalArgumentException(
                    "presence states, embeds and formats are sent as JSON, which cannot carry "
                            + (value instanceof Bytes ? "bytes" : value) + "; use a string instead");
        }
    }

    private static void write(StringBuilder out, @Nullable Object value) {
        switch (value) {
            case String text -> quoted(out, text);
            case Boolean truth -> out.append(truth.booleanValue());
            case Long whole -> out.append(whole.longValue());
            case Double number -> out.append(Double.isFinite(number) ? number(number) : "null");
            case List<?> list -> {
                out.append('[');
                for (int i = 0; i < list.size(); i++) {
                    out.append(i == 0 ? "" : ",");
                    write(out, list.get(i));
                }
                out.append(']');
            }
            case Map<?, ?> map -> fields(out, map);
            // JSON.stringify writes a typed array as an object with its indices as keys.
            case Bytes bytes -> {
                Map<String, Object> indices = new LinkedHashMap<>();
                for (int i = 0; i < bytes.length(); i++) {
                    indices.put(String.valueOf(i), (long) (bytes.at(i) & 0xff));
                }
                fields(out, indices);
            }
            case null, default -> out.append("null");
        }
    }

    private static void fields(StringBuilder out, Map<?, ?> map) {
        out.append('{');
        boolean first = true;
        for (Map.Entry<?, ?> field : map.entrySet()) {
            if (field.getValue() != Undefined.VALUE) {
                out.append(first ? "" : ",");
                first = false;
                quoted(out, (String) field.getKey());
                out.append(':');
                write(out, field.getValue());
            }
        }
        out.append('}');
    }

    private static void quoted(StringBuilder out, String text) {
        out.append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '"' -> out.append("\\\"");
                case '\\' -> out.append("\\\\");
                case '\b' -> out.append("\\b");
                case '\f' -> out.append("\\f");
                case '\n' -> out.append("\\n");
                case '\r' -> out.append("\\r");
                case '\t' -> out.append("\\t");
                default -> {
                    if (Character.isHighSurrogate(c)
                            && i + 1 < text.length()
                            && Character.isLowSurrogate(text.charAt(i + 1))) {
                        out.append(c).append(text.charAt(++i));
                    } else if (c < ' ' || Character.isSurrogate(c)) {
                        out.append("\\u")
                                .append(HEX[c >> 12])
                                .append(HEX[c >> 8 & 15])
                                .append(HEX[c >> 4 & 15])
                                .append(HEX[c & 15]);
                    } else {
                        out.append(c);
                    }
                }
            }
        }
        out.append('"');
    }

    /** Returns the shortest decimal form of a number, in JavaScript's notation. */
    static String number(double value) {
        if (value == 0) {
            return "0";
        }
        BigDecimal exact = new BigDecimal(Double.toString(Math.abs(value))).stripTrailingZeros();
        String digits = exact.unscaledValue().toString();
        int point = digits.length() - exact.scale();
        StringBuilder out = new StringBuilder(value < 0 ? "-" : "");
        if (point > DIGITS_MAX || point < -5) {
            out.append(digits.charAt(0));
            if (digits.length() > 1) {
                out.append('.').append(digits, 1, digits.length());
            }
            return out.append(point > 0 ? "e+" : "e-")
                    .append(Math.abs(point - 1))
                    .toString();
        }
        if (point <= 0) {
            return out.append("0.").repeat('0', -point).append(digits).toString();
        }
        if (point >= digits.length()) {
            return out.append(digits).repeat('0', point - digits.length()).toString();
        }
        return out.append(digits, 0, point)
                .append('.')
                .append(digits, point, digits.length())
                .toString();
    }

    /**
     * Parses a JSON text.
     *
     * @throws MalformedUpdate if the text is not valid JSON
     */
    public static @Nullable Object parse(String text) {
        try {
            return READER.parse(text);
        } catch (IllegalArgumentException invalid) {
            throw new MalformedUpdate(String.valueOf(invalid.getMessage()));
        }
    }

    private static final class JavaScriptValues implements JsonValueReader.Dialect {
        @Override
        public Object number(double value) {
            return Values.number(value);
        }

        @Override
        public Map<String, @Nullable Object> object(Map<String, @Nullable Object> fields) {
            return Values.ordered(fields);
        }

        @Override
        public void checkDepth(int depth) {
            if (depth > Values.DEPTH_MAX) {
                throw new IllegalArgumentException(
                        "cannot handle JSON with more than " + Values.DEPTH_MAX + " levels of nesting");
            }
        }
    }
}

package dev.starling.internal.ipfs.ipld;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;

/** Encodes values as DAG-JSON or as plain JSON, without whitespace. Strings and numbers have the form that JavaScript gives them. */
final class JsonWriter {
    private final StringBuilder out = new StringBuilder();
    private final boolean dag;

    private JsonWriter(boolean dag) {
        this.dag = dag;
    }

    /** Encodes a value. Plain JSON keeps the order of each map, and has neither links nor bytes. */
    static Bytes encode(Value value, boolean dag) {
        JsonWriter writer = new JsonWriter(dag);
        writer.write(value);
        return Bytes.utf8(writer.out.toString());
    }

    private void write(Value value) {
        switch (value) {
            case Value.Null() -> out.append("null");
            case Value.Bool(boolean truth) -> out.append(truth);
            case Value.Int(boolean negative, long argument) -> {
                String digits = Long.toUnsignedString(argument);
                out.append(negative ? new BigInteger(digits).not().toString() : digits);
            }
            case Value.Real(double number) -> out.append(decimal(number));
            case Value.Text(Bytes utf8) -> string(utf8);
            case Value.Binary(Bytes bytes) -> {
                String base64 = Base64.getEncoder().withoutPadding().encodeToString(bytes.backingArray());
                reserved("bytes", "{\"bytes\":\"" + base64 + "\"}");
            }
            case Value.Reference(Cid cid) -> reserved("a link", "\"" + cid + "\"");
            case Value.Items(List<Value> items) -> list(items);
            case Value.Fields(SequencedMap<Bytes, Value> fields) -> map(dag ? new TreeMap<>(fields) : fields);
        }
    }

    private void reserved(String kind, String json) {
        if (!dag) {
            throw new IllegalArgumentException("it contains " + kind + ", which plain JSON cannot express");
        }
        out.append("{\"/\":").append(json).append('}');
    }

    private void list(List<Value> items) {
        out.append('[');
        for (int index = 0; index < items.size(); index++) {
            out.append(index == 0 ? "" : ",");
            write(items.get(index));
        }
        out.append(']');
    }

    private void map(SequencedMap<Bytes, Value> fields) {
        if (dag && beginsLikeLinkOrBytes(fields)) {
            throw new IllegalArgumentException(
                    "it has a map with the key \"/\", which would be read as a link or bytes");
        }
        String separator = "";
        out.append('{');
        for (Map.Entry<Bytes, Value> field : fields.entrySet()) {
            out.append(separator);
            string(field.getKey());
            out.append(':');
            write(field.getValue());
            separator = ",";
        }
        out.append('}');
    }

    /** Such maps cannot be encoded (DAG-JSON specification, The Reserved Namespace). */
    private static boolean beginsLikeLinkOrBytes(SequencedMap<Bytes, Value> sorted) {
        if (sorted.isEmpty() || !sorted.firstEntry().getKey().equals(JsonReader.SLASH)) {
            return false;
        }
        Value first = sorted.firstEntry().getValue();
        return first instanceof Value.Text
                || (first instanceof Value.Fields inner
                        && inner.fields().get(JsonReader.BYTES) instanceof Value.Text
                        && inner.fields().keySet().stream().allMatch(key -> key.compareTo(JsonReader.BYTES) >= 0));
    }

    private void string(Bytes utf8) {
        String text = utf8.text();
        if (!Bytes.utf8(text).equals(utf8)) {
            throw new IllegalArgumentException("the string \"" + text + "\" is not valid UTF-8, which JSON requires");
        }
        out.append('"');
        for (int at = 0; at < text.length(); at++) {
            char c = text.charAt(at);
            int shortEscape = "\"\\\b\f\n\r\t".indexOf(c);
            if (shortEscape >= 0) {
                out.append('\\').append("\"\\bfnrt".charAt(shortEscape));
            } else if (c < ' ') {
                out.append("\\u").append(HexFormat.of().toHexDigits(c));
            } else {
                out.append(c);
            }
        }
        out.append('"');
    }

    /** A whole number gets a decimal point, so that it is still a float when it is decoded. */
    private static String decimal(double number) {
        if (number == 0) {
            return Double.toString(number);
        }
        BigDecimal shortest = BigDecimal.valueOf(Math.abs(number)).stripTrailingZeros();
        int exponent = shortest.precision() - shortest.scale() - 1;
        String sign = number < 0 ? "-" : "";
        if (exponent >= -6 && exponent < 21) {
            return sign + shortest.toPlainString() + (shortest.scale() > 0 ? "" : ".0");
        }
        return sign + shortest.scaleByPowerOfTen(-exponent).toPlainString() + (exponent < 0 ? "e" : "e+") + exponent;
    }
}

package dev.starling.internal.srp.body;

import dev.starling.core.Bytes;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonFactoryBuilder;

/**
 * JSON parsing and writing for untrusted input. The input must be UTF-8 (no byte order mark and no UTF-16 detection)
 * and contain one value, nested at most {@link #DEPTH_MAX} deep and without duplicate keys.
 */
public final class StrictJson {
    /** The maximum nesting depth of objects and arrays. */
    static final int DEPTH_MAX = 32;

    /** The factory for bodies whose keys the caller checks individually, including for duplicates. */
    private static final JsonFactory KEYS_BY_CALLER = factory(SrpBodies.BYTES_MAX, false);

    private static final JsonFactory BODIES = factory(SrpBodies.BYTES_MAX, true);

    /** The maximum length of a line, which holds every field in hexadecimal plus the escaped message. */
    private static final int LINE_MAX = 65_536;

    private static final JsonFactory LINES = factory(LINE_MAX, true);

    private StrictJson() {}

    private static JsonFactory factory(int bytesMax, boolean duplicatesRefused) {
        return new JsonFactoryBuilder()
                .disable(TokenStreamFactory.Feature.CHARSET_DETECTION)
                .configure(StreamReadFeature.STRICT_DUPLICATE_DETECTION, duplicatesRefused)
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxDocumentLength(bytesMax)
                        .maxNestingDepth(DEPTH_MAX)
                        .maxNameLength(bytesMax)
                        .maxStringLength(bytesMax)
                        .maxNumberLength(64)
                        .build())
                .build();
    }

    /** Returns a parser for a packet body that does not check for duplicate keys. */
    static JsonParser flat(Bytes body) {
        return KEYS_BY_CALLER.createParser(ObjectReadContext.empty(), body.backingArray());
    }

    /** Returns a parser for a packet body. */
    public static JsonParser body(Bytes body) {
        return BODIES.createParser(ObjectReadContext.empty(), body.backingArray());
    }

    /** Returns a parser for a line of text. */
    public static JsonParser line(String line) {
        return LINES.createParser(ObjectReadContext.empty(), line);
    }

    /**
     * Returns the single JSON value in {@code body} as compact ASCII, preserving the key order and the spelling of
     * numbers. Returns null if it is malformed, nested too deeply or has a duplicate key.
     */
    public static @Nullable String compact(Bytes body) {
        try (JsonParser parser = body(body)) {
            if (parser.nextToken() == null) {
                return null;
            }
            StringBuilder out = new StringBuilder(body.length() + 16);
            copyValue(parser, out);
            return parser.nextToken() == null ? out.toString() : null;
        } catch (JacksonException malformed) {
            return null;
        }
    }

    /**
     * Appends the value at the parser's current token as compact ASCII, and leaves the parser at the value's last
     * token.
     */
    public static void copyValue(JsonParser parser, StringBuilder out) {
        int depth = 0;
        JsonToken previous = JsonToken.NOT_AVAILABLE;
        JsonToken token = parser.currentToken();
        while (true) {
            if (depth > 0 && !token.isStructEnd() && !previous.isStructStart() && previous != JsonToken.PROPERTY_NAME) {
                out.append(',');
            }
            appendToken(parser, token, out);
            depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
            if (depth == 0) {
                return;
            }
            previous = token;
            token = parser.nextToken();
            if (token == null) {
                throw new StreamReadException(parser, "ends inside a value");
            }
        }
    }

    private static void appendToken(JsonParser parser, JsonToken token, StringBuilder out) {
        switch (token) {
            case PROPERTY_NAME -> {
                appendString(out, parser.currentName());
                out.append(':');
            }
            case VALUE_STRING -> appendString(out, parser.getString());
            default -> out.append(parser.getString());
        }
    }

    /** Appends {@code text} in quotes, with all characters outside printable ASCII escaped. */
    public static void appendString(StringBuilder out, String text) {
        out.append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' || c == '\\') {
                out.append('\\').append(c);
            } else if (c >= ' ' && c < 0x7f) {
                out.append(c);
            } else {
                appendEscape(out, c);
            }
        }
        out.append('"');
    }

    private static void appendEscape(StringBuilder out, char c) {
        switch (c) {
            case '\b' -> out.append("\\b");
            case '\t' -> out.append("\\t");
            case '\n' -> out.append("\\n");
            case '\f' -> out.append("\\f");
            case '\r' -> out.append("\\r");
            default -> {
                out.append("\\u");
                for (int shift = 12; shift >= 0; shift -= 4) {
                    out.append(Character.forDigit(c >> shift & 15, 16));
                }
            }
        }
    }
}

package dev.starling.internal.transfer.wormhole;

import java.io.StringWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonFactoryBuilder;

/** Converts between JSON text and maps, lists, strings, booleans, {@code Long}, {@code Double} and null. Thread-safe. */
public final class JsonValues {
    private static final int MESSAGE_DEPTH_MAX = 100;

    /** The mailbox server stores clients' values inside its own objects, and release c02029bb accepted 1,000 levels. */
    private static final int STORED_DEPTH_MAX = 1010;

    /** Larger integers have no exact {@code double}, so not every implementation reads them correctly (RFC 8259, section 6). */
    private static final double INTEGER_MAX = (1L << 53) - 1;

    private static final JsonFactory MESSAGES = factory(MESSAGE_DEPTH_MAX);
    private static final JsonFactory STORED = factory(STORED_DEPTH_MAX);

    private JsonValues() {}

    private static JsonFactory factory(int depthMax) {
        return new JsonFactoryBuilder()
                // Untrusted peers choose the field names, so they do not go into a table that all parsers share.
                .disable(TokenStreamFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxNestingDepth(depthMax)
                        .build())
                .streamWriteConstraints(StreamWriteConstraints.builder()
                        .maxNestingDepth(STORED_DEPTH_MAX)
                        .build())
                .build();
    }

    /**
     * Parses one JSON value. A whole number becomes a {@code Long}, however it is written.
     *
     * @return null if the text is {@code null}, is not valid JSON or is nested too deeply
     */
    public static @Nullable Object parse(String text) {
        return parse(MESSAGES, text);
    }

    /** Like {@link #parse(String)}, for stored state that contains messages and is therefore nested more deeply. */
    public static @Nullable Object parseStored(String text) {
        return parse(STORED, text);
    }

    private static @Nullable Object parse(JsonFactory factory, String text) {
        try (JsonParser parser = factory.createParser(ObjectReadContext.empty(), text)) {
            if (parser.nextToken() == null) {
                return null;
            }
            Object value = read(parser);
            return parser.nextToken() == null ? value : null;
        } catch (JacksonException invalid) {
            return null;
        }
    }

    private static @Nullable Object read(JsonParser parser) {
        return switch (parser.currentToken()) {
            case START_OBJECT -> readObject(parser);
            case START_ARRAY -> readArray(parser);
            case VALUE_STRING -> parser.getString();
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> number(parser.getDoubleValue());
            case VALUE_TRUE -> true;
            case VALUE_FALSE -> false;
            default -> null;
        };
    }

    private static Map<String, @Nullable Object> readObject(JsonParser parser) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        for (String name = parser.nextName(); name != null; name = parser.nextName()) {
            parser.nextToken();
            fields.put(name, read(parser));
        }
        return fields;
    }

    private static List<@Nullable Object> readArray(JsonParser parser) {
        List<@Nullable Object> elements = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            elements.add(read(parser));
        }
        return elements;
    }

    private static Object number(double value) {
        if (value == Math.rint(value) && Math.abs(value) <= INTEGER_MAX) {
            return (long) value;
        }
        return value;
    }

    /**
     * Returns the compact JSON text of a value. A number that is not finite is written as {@code null}.
     *
     * @throws IllegalArgumentException if the value contains a type that {@link #parse(String)} does not return
     */
    public static String write(@Nullable Object value) {
        StringWriter text = new StringWriter();
        try (JsonGenerator generator = MESSAGES.createGenerator(ObjectWriteContext.empty(), text)) {
            write(generator, value);
        }
        return text.toString();
    }

    private static void write(JsonGenerator generator, @Nullable Object value) {
        switch (value) {
            case null -> generator.writeNull();
            case String text -> generator.writeString(text);
            case Boolean flag -> generator.writeBoolean(flag);
            case Integer number -> generator.writeNumber(number.intValue());
            case Long number -> generator.writeNumber(number.longValue());
            case Double number when Double.isFinite(number) -> generator.writeNumber(number.doubleValue());
            case Double unused -> generator.writeNull();
            case List<?> elements -> {
                generator.writeStartArray();
                elements.forEach(element -> write(generator, element));
                generator.writeEndArray();
            }
            case Map<?, ?> fields -> {
                generator.writeStartObject();
                fields.forEach((name, field) -> write(generator.writeName((String) name), field));
                generator.writeEndObject();
            }
            default ->
                throw new IllegalArgumentException(
                        "JSON cannot represent a " + value.getClass().getName());
        }
    }
}

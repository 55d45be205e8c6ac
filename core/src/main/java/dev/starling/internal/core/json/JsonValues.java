package dev.starling.internal.core.json;

import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonFactoryBuilder;

/** Converts between JSON text and maps, lists, strings, booleans, {@code Long}, {@code Double} and null. Thread-safe. */
public final class JsonValues {
    private static final int MESSAGE_DEPTH_MAX = 100;

    /** The mailbox server stores clients' values inside its own objects, and release c02029bb accepted 1,000 levels. */
    private static final int STORED_DEPTH_MAX = 1010;

    /** Larger integers have no exact {@code double}, so not every implementation reads them correctly (RFC 8259, section 6). */
    private static final double INTEGER_MAX = (1L << 53) - 1;

    private static final JsonValueReader MESSAGES = new JsonValueReader(MESSAGE_DEPTH_MAX, JsonValues::number);
    private static final JsonValueReader STORED = new JsonValueReader(STORED_DEPTH_MAX, JsonValues::number);
    private static final JsonFactory GENERATORS = new JsonFactoryBuilder()
            .streamWriteConstraints(StreamWriteConstraints.builder()
                    .maxNestingDepth(STORED_DEPTH_MAX)
                    .build())
            .build();

    private JsonValues() {}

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

    private static @Nullable Object parse(JsonValueReader reader, String text) {
        try {
            return reader.parse(text);
        } catch (IllegalArgumentException invalid) {
            return null;
        }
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
        try (JsonGenerator generator = GENERATORS.createGenerator(ObjectWriteContext.empty(), text)) {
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

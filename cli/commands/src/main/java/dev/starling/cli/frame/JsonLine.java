package dev.starling.cli.frame;

import java.io.StringWriter;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Builds a one-line JSON object with the fields in call order. Terminal control characters are escaped, so the line is
 * also safe to display.
 */
public final class JsonLine implements JsonEvent {
    private static final JsonFactory FACTORY = new JsonFactory();

    private final StringWriter text = new StringWriter(256);
    private final JsonGenerator generator = FACTORY.createGenerator(ObjectWriteContext.empty(), text);

    private JsonLine() {
        generator.writeStartObject();
    }

    /** Starts an empty object. */
    public static JsonLine object() {
        return new JsonLine();
    }

    /** Starts an object with the field {@code "event":name}. */
    public static JsonLine event(String name) {
        return new JsonLine().with("event", name);
    }

    public JsonLine with(String name, String value) {
        generator.writeStringProperty(name, value);
        return this;
    }

    public JsonLine with(String name, long value) {
        generator.writeNumberProperty(name, value);
        return this;
    }

    /** Adds a number, or null if it is not finite. */
    public JsonLine with(String name, double value) {
        if (Double.isFinite(value)) {
            generator.writeNumberProperty(name, value);
        } else {
            generator.writeNullProperty(name);
        }
        return this;
    }

    /** Adds an array of numbers, with null for those that are not finite. */
    public JsonLine with(String name, double[] numbers) {
        generator.writeArrayPropertyStart(name);
        for (double number : numbers) {
            if (!Double.isFinite(number)) {
                generator.writeNull();
            } else if (number == Math.rint(number) && Math.abs(number) < 1e15) {
                generator.writeNumber((long) number);
            } else {
                generator.writeNumber(number);
            }
        }
        generator.writeEndArray();
        return this;
    }

    /** Adds a nested object, which {@code fields} fills. */
    public JsonLine within(String name, Consumer<JsonLine> fields) {
        generator.writeObjectPropertyStart(name);
        fields.accept(this);
        generator.writeEndObject();
        return this;
    }

    /** Adds an array of objects, each of which {@code fields} fills. */
    public <T> JsonLine with(String name, Iterable<T> all, BiConsumer<JsonLine, ? super T> fields) {
        generator.writeArrayPropertyStart(name);
        for (T one : all) {
            generator.writeStartObject();
            fields.accept(this, one);
            generator.writeEndObject();
        }
        generator.writeEndArray();
        return this;
    }

    public JsonLine with(String name, boolean value) {
        generator.writeBooleanProperty(name, value);
        return this;
    }

    public JsonLine with(String name, Iterable<String> values) {
        generator.writeArrayPropertyStart(name);
        values.forEach(generator::writeString);
        generator.writeEndArray();
        return this;
    }

    public JsonLine withNull(String name) {
        generator.writeNullProperty(name);
        return this;
    }

    /** Escapes the terminal control characters in a line of JSON from another source. */
    public static String printable(String json) {
        return VisibleEscapes.in(json);
    }

    @Override
    public String toJson() {
        return end();
    }

    /** Finishes the object and returns it without a line terminator. This must be the last call. */
    public String end() {
        generator.writeEndObject();
        generator.close();
        return VisibleEscapes.in(text.toString());
    }
}

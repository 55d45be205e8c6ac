package dev.starling.cli.frame;

import java.io.StringWriter;
import java.lang.reflect.Field;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Writes a record as a one-line JSON object, with a key for each component in the order of declaration. An empty {@code Optional} omits
 * its key, whereas null and a number that is not finite are written as {@code null}. A value is a string, a boolean, an {@code int}, a
 * {@code long}, a {@code double}, a collection, a map with string keys, or another record. This class is thread-safe.
 *
 * <p>Jackson's data binding would slow down the start, and is not on the class path of a host.
 */
public final class JsonWriter {
    private static final String EVENT = "event";
    private static final JsonFactory FACTORY = new JsonFactory();

    private static final ClassValue<Layout> LAYOUTS = new ClassValue<>() {
        @Override
        protected Layout computeValue(Class<?> type) {
            return layoutOf(type);
        }
    };

    /** @param event the name to write before the keys, if the record is an event without such a component */
    private record Layout(@Nullable String event, List<Key> keys) {}

    private record Key(String name, boolean inline, Field field) {
        @Nullable
        Object valueIn(Record record) {
            try {
                return field.get(record);
            } catch (IllegalAccessException e) {
                throw new LinkageError("cannot read " + field, e);
            }
        }
    }

    private JsonWriter() {}

    /**
     * Returns the object without a line terminator. Terminal control characters are escaped, so it is also safe to display.
     *
     * @throws IllegalArgumentException if a value has an unsupported type
     */
    public static String line(Record record) {
        StringWriter text = new StringWriter(256);
        try (JsonGenerator json = FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
            writeValue(json, record);
        }
        return VisibleEscapes.in(text.toString());
    }

    // A pattern switch would generate a class at its first use, which slows down the start.
    private static void writeValue(JsonGenerator json, @Nullable Object value) {
        if (value == null || (value instanceof Double number && !Double.isFinite(number))) {
            json.writeNull();
        } else if (value instanceof String text) {
            json.writeString(text);
        } else if (value instanceof Boolean truth) {
            json.writeBoolean(truth);
        } else if (value instanceof Double number) {
            json.writeNumber(number.doubleValue());
        } else if (value instanceof Integer || value instanceof Long) {
            json.writeNumber(((Number) value).longValue());
        } else if (value instanceof Collection<?> elements) {
            json.writeStartArray();
            for (Object element : elements) {
                writeValue(json, element);
            }
            json.writeEndArray();
        } else {
            json.writeStartObject();
            writeKeys(json, value);
            json.writeEndObject();
        }
    }

    private static void writeKeys(JsonGenerator json, Object object) {
        if (object instanceof Record record) {
            Layout layout = LAYOUTS.get(record.getClass());
            if (layout.event() != null) {
                json.writeStringProperty(EVENT, layout.event());
            }
            for (Key key : layout.keys()) {
                writeKey(json, key, key.valueIn(record));
            }
        } else if (object instanceof Map<?, ?> map) {
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                writeValue(json.writeName((String) entry.getKey()), entry.getValue());
            }
        } else {
            throw new IllegalArgumentException(
                    "JSON cannot represent a " + object.getClass().getName());
        }
    }

    private static void writeKey(JsonGenerator json, Key key, @Nullable Object value) {
        if (value instanceof Optional<?> optional) {
            if (optional.isPresent()) {
                writeKey(json, key, optional.get());
            }
        } else if (key.inline() && value != null) {
            writeKeys(json, value);
        } else {
            writeValue(json.writeName(key.name()), value);
        }
    }

    private static Layout layoutOf(Class<?> type) {
        List<Key> keys = new ArrayList<>();
        for (RecordComponent component : type.getRecordComponents()) {
            JsonEvent.Name name = component.getAnnotation(JsonEvent.Name.class);
            keys.add(new Key(
                    name == null ? component.getName() : name.value(),
                    component.isAnnotationPresent(JsonEvent.Inline.class),
                    fieldOf(component)));
        }
        boolean namesItself = !keys.isEmpty() && keys.getFirst().name().equals(EVENT);
        return new Layout(JsonEvent.class.isAssignableFrom(type) && !namesItself ? eventOf(type) : null, keys);
    }

    private static Field fieldOf(RecordComponent component) {
        try {
            Field field = component.getDeclaringRecord().getDeclaredField(component.getName());
            field.setAccessible(true);
            return field;
        } catch (NoSuchFieldException e) {
            throw new LinkageError("no field for " + component, e);
        }
    }

    private static String eventOf(Class<?> type) {
        JsonEvent.Name name = type.getAnnotation(JsonEvent.Name.class);
        if (name != null) {
            return name.value();
        }
        StringBuilder event = new StringBuilder();
        for (char letter : type.getSimpleName().replace("Event", "").toCharArray()) {
            if (Character.isUpperCase(letter) && !event.isEmpty()) {
                event.append('-');
            }
            event.append(Character.toLowerCase(letter));
        }
        return event.toString();
    }
}

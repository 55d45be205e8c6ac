package dev.starling.document;

import dev.starling.internal.documents.wire.Json;
import dev.starling.internal.documents.wire.Undefined;
import dev.starling.internal.documents.wire.Values;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Converts what an application passes in to exactly what other copies will decode, or refuses it with an
 * {@link IllegalArgumentException}. Edits call this before they change anything.
 */
final class LocalValues {
    private LocalValues() {}

    /** Converts text, a key or a name. */
    static String string(String text) {
        return (String) Objects.requireNonNull(Values.of(text));
    }

    /** Converts the value of a map entry or an attribute. */
    static @Nullable Object entry(@Nullable Object given) {
        if (given instanceof SubDocument document) {
            return new SubDocument(string(document.guid()), fields(Values.of(document.options())));
        }
        return given instanceof SharedType ? given : Values.of(given);
    }

    /** Converts the elements of a shared array. */
    static List<@Nullable Object> elements(List<?> given) {
        List<@Nullable Object> all = new ArrayList<>(given.size());
        for (Object each : given) {
            Object value = entry(each);
            if (value == Undefined.VALUE || value instanceof BigInteger) {
                throw new IllegalArgumentException("a list cannot have " + value
                        + " as an element, because Yjs does not allow it; store it as a string or in a map");
            }
            all.add(value);
        }
        return all;
    }

    /** Converts an embed, a format value or an awareness state, which are sent as JSON. */
    static @Nullable Object json(@Nullable Object given) {
        Object value = Values.of(given);
        if (value instanceof String || value instanceof Boolean || value instanceof Long) {
            return value;
        }
        Json.requireExact(value);
        return Values.of(Json.parse(Json.write(value)));
    }

    static Map<String, @Nullable Object> formats(Map<String, ?> given) {
        return given.isEmpty() ? Map.of() : fields(json(given));
    }

    @SuppressWarnings("unchecked") // Both conversions turn a map into a map with string keys.
    private static Map<String, @Nullable Object> fields(@Nullable Object map) {
        return (Map<String, @Nullable Object>) Objects.requireNonNull(map);
    }
}

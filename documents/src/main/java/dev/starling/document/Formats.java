package dev.starling.document;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The formats that are in force at a place of a text. */
final class Formats {
    private Formats() {}

    /** What a format item changes; null ends a format. */
    static void apply(Map<String, @Nullable Object> inForce, Content.Format format) {
        if (format.value == null) {
            inForce.remove(format.key);
        } else {
            inForce.put(format.key, format.value);
        }
    }

    /** Whether two values mean the same; of objects only the first level is looked at, as Yjs does. */
    static boolean same(@Nullable Object one, @Nullable Object other) {
        if (one instanceof Map<?, ?> a && other instanceof Map<?, ?> b) {
            return a.size() == b.size()
                    && a.entrySet().stream()
                            .allMatch(field -> b.containsKey(field.getKey())
                                    && identical(field.getValue(), b.get(field.getKey())));
        }
        return identical(one, other);
    }

    /** As JavaScript compares: texts and numbers by value, objects by being the same one. */
    @SuppressWarnings("ReferenceEquality")
    static boolean identical(@Nullable Object one, @Nullable Object other) {
        return (one instanceof Map || one instanceof Iterable) ? one == other : Objects.equals(one, other);
    }

    static Map<String, @Nullable Object> copy(Map<String, @Nullable Object> inForce) {
        return new LinkedHashMap<>(inForce);
    }
}

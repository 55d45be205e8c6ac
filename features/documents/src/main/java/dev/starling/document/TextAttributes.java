package dev.starling.document;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Operations on the formatting attributes that apply at a position of a text. */
final class TextAttributes {
    private TextAttributes() {}

    /** Applies a formatting marker to the current attributes. A null value removes the attribute. */
    static void apply(Map<String, @Nullable Object> attributes, ItemContent.Format format) {
        if (format.value == null) {
            attributes.remove(format.key);
        } else {
            attributes.put(format.key, format.value);
        }
    }

    /** Returns whether two attribute values are equal. Objects are compared only at their first level, as in Yjs. */
    static boolean same(@Nullable Object one, @Nullable Object other) {
        if (one instanceof Map<?, ?> a && other instanceof Map<?, ?> b) {
            return a.size() == b.size()
                    && a.entrySet().stream()
                            .allMatch(field -> b.containsKey(field.getKey())
                                    && identical(field.getValue(), b.get(field.getKey())));
        }
        return identical(one, other);
    }

    /** Compares as JavaScript does: strings and numbers by value, and objects by identity. */
    @SuppressWarnings("ReferenceEquality")
    static boolean identical(@Nullable Object one, @Nullable Object other) {
        return (one instanceof Map || one instanceof Iterable) ? one == other : Objects.equals(one, other);
    }

    static Map<String, @Nullable Object> copy(Map<String, @Nullable Object> attributes) {
        return new LinkedHashMap<>(attributes);
    }
}

package dev.starling.document;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One step through a text or a list, from its beginning on: how editors describe content and changes (Quill's Delta). */
public sealed interface Delta {
    /**
     * Something new, or, in a description of content, something that is there.
     *
     * @param value a text; in a text also a value or a shared type; in a list a list of values
     * @param attributes the formats that it has
     */
    record Insert(@Nullable Object value, Map<String, @Nullable Object> attributes) implements Delta {
        /** Without formats. */
        public Insert(@Nullable Object value) {
            this(value, Map.of());
        }
    }

    /**
     * So many units stay.
     *
     * @param attributes the formats that they get; null takes one away
     */
    record Retain(long length, Map<String, @Nullable Object> attributes) implements Delta {
        /** As they are. */
        public Retain(long length) {
            this(length, Map.of());
        }
    }

    /** So many units go. */
    record Delete(long length) implements Delta {}
}

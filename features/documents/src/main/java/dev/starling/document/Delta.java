package dev.starling.document;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One operation of a delta in Quill's format. A sequence of them describes content or a change, starting at index 0.
 */
public sealed interface Delta {
    /**
     * Inserts content. In a description of content, it stands for existing content.
     *
     * @param value for a text, a string, an embedded value or a shared type; for a list, a list of values
     * @param attributes the formatting attributes of the content
     */
    record Insert(@Nullable Object value, Map<String, @Nullable Object> attributes) implements Delta {
        /** Creates an insertion without attributes. */
        public Insert(@Nullable Object value) {
            this(value, Map.of());
        }
    }

    /**
     * Keeps {@code length} units.
     *
     * @param attributes the formatting attributes to set on them; a null value removes an attribute
     */
    record Retain(long length, Map<String, @Nullable Object> attributes) implements Delta {
        /** Creates an operation that keeps the units unchanged. */
        public Retain(long length) {
            this(length, Map.of());
        }
    }

    /** Deletes {@code length} units. */
    record Delete(long length) implements Delta {}
}

package dev.starling.internal.documents.wire;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An unmodifiable map that keeps its order and permits null values. A document may hold a small map for each of 100,000 messages, and one
 * array takes a fifth of the memory of a {@code LinkedHashMap}.
 */
final class CompactMap extends AbstractMap<String, @Nullable Object> {
    /** A lookup scans the keys, so larger maps keep their hash table. */
    private static final int ENTRIES_MAX = 8;

    private static final int SHARED_KEY_CHARS_MAX = 16;

    private final @Nullable Object[] keysAndValues;

    private CompactMap(Map<String, @Nullable Object> entries) {
        keysAndValues = new @Nullable Object[2 * entries.size()];
        int at = 0;
        for (Map.Entry<String, @Nullable Object> entry : entries.entrySet()) {
            keysAndValues[at++] = shared(entry.getKey());
            keysAndValues[at++] = entry.getValue();
        }
    }

    /**
     * Returns an unmodifiable map with these entries.
     *
     * @param entries a map that the caller no longer changes
     */
    static Map<String, @Nullable Object> of(Map<String, @Nullable Object> entries) {
        return entries.size() <= ENTRIES_MAX ? new CompactMap(entries) : Collections.unmodifiableMap(entries);
    }

    /**
     * Interns short keys, because the messages of a document repeat the same few keys and decoding creates a new string
     * for each.
     */
    private static String shared(String key) {
        return key.length() <= SHARED_KEY_CHARS_MAX ? key.intern() : key;
    }

    @Override
    public int size() {
        return keysAndValues.length / 2;
    }

    @Override
    public @Nullable Object get(@Nullable Object key) {
        for (int at = 0; at < keysAndValues.length; at += 2) {
            if (Objects.equals(keysAndValues[at], key)) {
                return keysAndValues[at + 1];
            }
        }
        return null;
    }

    @Override
    public Set<Map.Entry<String, @Nullable Object>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public int size() {
                return CompactMap.this.size();
            }

            @Override
            public Iterator<Map.Entry<String, @Nullable Object>> iterator() {
                return new Entries();
            }
        };
    }

    private final class Entries implements Iterator<Map.Entry<String, @Nullable Object>> {
        private int at;

        @Override
        public boolean hasNext() {
            return at < keysAndValues.length;
        }

        @Override
        public Map.Entry<String, @Nullable Object> next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            at += 2;
            return new SimpleImmutableEntry<>(String.valueOf(keysAndValues[at - 2]), keysAndValues[at - 1]);
        }
    }
}

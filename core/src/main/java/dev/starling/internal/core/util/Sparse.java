package dev.starling.internal.core.util;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Helpers for insertion-ordered maps that allocate memory only while they have entries. This matters with ten thousand
 * connections, nearly all of which are idle. An empty map is {@link Map#of()}. Each method returns the map that the
 * caller must use from then on.
 */
public final class Sparse {
    private static final int INITIAL_CAPACITY = 4;

    private Sparse() {}

    /** Adds or replaces an entry and returns the map to use from now on. */
    public static <K, V> Map<K, V> with(Map<K, V> map, K key, V value) {
        Map<K, V> present = map.isEmpty() ? new LinkedHashMap<>(INITIAL_CAPACITY) : map;
        present.put(key, value);
        return present;
    }

    /** Removes an entry and returns the map to use from now on. */
    public static <K, V> Map<K, V> without(Map<K, V> map, K key) {
        if (map.isEmpty()) {
            return map;
        }
        map.remove(key);
        return map.isEmpty() ? Map.of() : map;
    }
}

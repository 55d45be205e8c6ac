package dev.starling.internal.host;

import dev.starling.internal.core.util.BoundedMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A small, thread-safe LRU cache for results that are needed repeatedly, such as the verification of a signature that a
 * peer presents on every connection.
 *
 * @param <K> the key type, which is immutable and has value equality
 * @param <V> the value type, which is immutable
 */
public final class LruCache<K, V> {
    private final Map<K, V> values;

    /** @param max the maximum number of entries */
    public LruCache(int max) {
        values = BoundedMap.lru(max);
    }

    /** Returns the value for a key, or null if it is not cached. */
    @Nullable
    public V get(K key) {
        synchronized (values) {
            return values.get(key);
        }
    }

    public void remove(K key) {
        synchronized (values) {
            values.remove(key);
        }
    }

    /** Stores a value, and evicts the least recently used entry if the cache is full. */
    public void put(K key, V value) {
        synchronized (values) {
            values.put(key, value);
        }
    }
}

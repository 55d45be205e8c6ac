package dev.starling.internal.core.util;

import java.util.LinkedHashMap;
import java.util.Map;

/** A map that evicts its first entry when an insertion exceeds its capacity. It is not thread-safe. */
public final class BoundedMap<K, V> extends LinkedHashMap<K, V> {
    private static final long serialVersionUID = 1;

    private final int capacity;

    private BoundedMap(int capacity, boolean accessOrder) {
        super(16, 0.75f, accessOrder);
        this.capacity = capacity;
    }

    /** Returns a map that evicts the entry that was inserted first. {@link #putLast} renews an entry. */
    public static <K, V> BoundedMap<K, V> fifo(int capacity) {
        return new BoundedMap<>(capacity, /* accessOrder= */ false);
    }

    /** Returns a map that evicts the entry that was least recently read or written. */
    public static <K, V> BoundedMap<K, V> lru(int capacity) {
        return new BoundedMap<>(capacity, /* accessOrder= */ true);
    }

    @Override
    protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
        return size() > capacity;
    }
}

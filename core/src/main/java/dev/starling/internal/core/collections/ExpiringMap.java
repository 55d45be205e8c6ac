package dev.starling.internal.core.collections;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A bounded map in which each entry has its own expiry time, for state such as query routes and pings in flight. When
 * the map is full, it evicts the entry that expires first. Iteration follows insertion order.
 *
 * <p>An entry becomes invisible at its expiry time, even before {@link #expire} removes it. This class is not
 * thread-safe.
 *
 * @param <K> the key type, with value equality; comparable keys withstand deliberately chosen hash collisions
 * @param <V> the value type
 */
public final class ExpiringMap<K, V> {
    private static final class Slot<K, V> extends Expiring {
        final K key;
        V value;

        Slot(K key, V value, long expiresNs, long order) {
            super(expiresNs, order);
            this.key = key;
            this.value = value;
        }
    }

    /**
     * An entry that was evicted or has expired.
     *
     * @param <K> the key type
     * @param <V> the value type
     */
    public record Left<K, V>(K key, V value) {}

    private final int capacity;
    private final ShrinkingMap<K, Slot<K, V>> slots = new ShrinkingMap<>(/* byUse= */ false);
    private final ExpiryHeap<Slot<K, V>> expiry = new ExpiryHeap<>();
    private long order;

    /**
     * Creates an empty map.
     *
     * @param capacity the maximum number of entries, at least 1
     */
    public ExpiringMap(int capacity) {
        if (capacity < 1) {
            throw new IllegalArgumentException("a map's capacity must be at least 1, not " + capacity);
        }
        this.capacity = capacity;
    }

    /** Returns the value for a key, or null if the key is absent or has expired. */
    @Nullable
    public V get(K key, long nowNs) {
        Slot<K, V> slot = slots.get(key);
        return slot == null || slot.expiresNs <= nowNs ? null : slot.value;
    }

    public boolean contains(K key, long nowNs) {
        Slot<K, V> slot = slots.get(key);
        return slot != null && slot.expiresNs > nowNs;
    }

    /**
     * Sets the value and expiry time of a key. An existing key retains its position in the iteration order.
     *
     * @return the entry that was evicted to make room, or null if the map was not full
     */
    @Nullable
    public Left<K, V> put(K key, V value, long untilNs) {
        Slot<K, V> slot = slots.get(key);
        if (slot != null) {
            slot.value = value;
            expiry.move(slot, untilNs);
            return null;
        }
        Slot<K, V> evicted = slots.size() < capacity ? null : expiry.first();
        if (evicted != null) {
            drop(evicted);
        }
        Slot<K, V> added = new Slot<>(key, value, untilNs, order++);
        slots.put(key, added);
        expiry.add(added);
        return evicted == null ? null : new Left<>(evicted.key, evicted.value);
    }

    /**
     * Postpones the expiry of a key, but never brings it forward. Returns false if the key is absent or has expired.
     */
    public boolean extend(K key, long untilNs, long nowNs) {
        Slot<K, V> slot = slots.get(key);
        if (slot == null || slot.expiresNs <= nowNs) {
            return false;
        }
        if (slot.expiresNs < untilNs) {
            expiry.move(slot, untilNs);
        }
        return true;
    }

    /** Removes a key and returns its value, or null if the key was absent or had expired at {@code nowNs}. */
    @Nullable
    public V remove(K key, long nowNs) {
        Slot<K, V> slot = slots.get(key);
        if (slot == null) {
            return null;
        }
        drop(slot);
        shrink();
        return slot.expiresNs <= nowNs ? null : slot.value;
    }

    /** Removes the expired entries and returns them, earliest first. */
    public List<Left<K, V>> expire(long nowNs) {
        if (expiry.nextNs() > nowNs) {
            return List.of();
        }
        List<Left<K, V>> expired = new ArrayList<>();
        for (Slot<K, V> slot = expiry.first(); slot != null && slot.expiresNs <= nowNs; slot = expiry.first()) {
            drop(slot);
            expired.add(new Left<>(slot.key, slot.value));
        }
        shrink();
        return expired;
    }

    /**
     * Returns the earliest expiry time, or {@link dev.starling.core.Env#NEVER}. It may be in the past until
     * {@link #expire} is called.
     */
    public long nextExpiryNs() {
        return expiry.nextNs();
    }

    /** Visits the unexpired entries in insertion order. The visitor must not modify the map. */
    public void forEach(long nowNs, BiConsumer<? super K, ? super V> visitor) {
        for (Slot<K, V> slot : slots.values()) {
            if (slot.expiresNs > nowNs) {
                visitor.accept(slot.key, slot.value);
            }
        }
    }

    /** Returns the number of entries, including expired ones that have not been removed yet. */
    public int size() {
        return slots.size();
    }

    public void clear() {
        slots.clear();
        expiry.clear();
    }

    private void shrink() {
        slots.shrink();
        expiry.shrink();
    }

    private void drop(Slot<K, V> slot) {
        slots.remove(slot.key);
        expiry.remove(slot);
    }
}

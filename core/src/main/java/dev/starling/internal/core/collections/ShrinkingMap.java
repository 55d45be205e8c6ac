package dev.starling.internal.core.collections;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A compact map, in insertion or access order, that releases memory when it empties. The JDK's maps allocate an object
 * per entry and never shrink. A peer has dozens of tables that are full while it joins and nearly empty afterwards, and
 * a simulation has many peers.
 *
 * <p>A small map stores its entries in flat arrays. A large one delegates to a JDK map, which withstands deliberately
 * chosen hash collisions. This class is not thread-safe.
 *
 * @param <K> the key type, with value equality
 * @param <V> the value type
 */
public final class ShrinkingMap<K, V> {
    private static final int ARRAY_MAX = 48;
    private static final int SLACK = 4;
    private static final int[] NO_HASHES = {};
    private static final @Nullable Object[] NO_PAIRS = {};

    private final boolean byUse;
    private int[] hashes = NO_HASHES;
    /** The key and the value for each element of {@code hashes}. */
    private @Nullable Object[] pairs = NO_PAIRS;

    private int arraySize;
    /** If not null, this map holds all entries and the arrays are unused. */
    private @Nullable Map<K, V> map;

    private int peakSize;

    /**
     * Creates an empty map.
     *
     * @param byUse true for access order, in which a key moves to the end when it is read or written; false for
     *     insertion order
     */
    public ShrinkingMap(boolean byUse) {
        this.byUse = byUse;
    }

    private int indexOf(K key) {
        int hash = arraySize == 0 ? 0 : key.hashCode();
        for (int index = 0; index < arraySize; index++) {
            if (hashes[index] == hash && key.equals(pairs[2 * index])) {
                return index;
            }
        }
        return -1;
    }

    @SuppressWarnings("unchecked") // Even indexes hold only keys.
    private K keyAt(int index) {
        return (K) Objects.requireNonNull(pairs[2 * index]);
    }

    @SuppressWarnings("unchecked") // Odd indexes hold only values.
    private V valueAt(int index) {
        return (V) Objects.requireNonNull(pairs[2 * index + 1]);
    }

    /** Returns the value for a key, or null if the key is absent. */
    public @Nullable V get(K key) {
        if (map != null) {
            return map.get(key);
        }
        int index = indexOf(key);
        return index < 0 ? null : valueAt(touch(index));
    }

    /** Records an access and returns the entry's new index. */
    private int touch(int index) {
        if (!byUse || index == arraySize - 1) {
            return index;
        }
        int hash = hashes[index];
        K key = keyAt(index);
        append(hash, key, removeAt(index));
        return arraySize - 1;
    }

    /** Returns whether the key is present. This does not count as an access. */
    public boolean containsKey(K key) {
        return map != null ? map.containsKey(key) : indexOf(key) >= 0;
    }

    /** Sets the value for a key. In insertion order, an existing key retains its position. */
    public void put(K key, V value) {
        int index = indexOf(key);
        if (index >= 0) {
            pairs[2 * touch(index) + 1] = value;
        } else if (map == null && arraySize < ARRAY_MAX) {
            append(key.hashCode(), key, value);
        } else {
            map = map == null ? arraysToMap() : map;
            map.put(key, value);
            peakSize = Math.max(peakSize, map.size());
        }
    }

    private Map<K, V> arraysToMap() {
        Map<K, V> all = new LinkedHashMap<>(2 * ARRAY_MAX, 0.75f, byUse);
        for (int index = 0; index < arraySize; index++) {
            all.put(keyAt(index), valueAt(index));
        }
        clear();
        return all;
    }

    private void append(int hash, K key, V value) {
        if (arraySize == hashes.length) {
            resizeArrays();
        }
        hashes[arraySize] = hash;
        pairs[2 * arraySize] = key;
        pairs[2 * arraySize + 1] = value;
        arraySize++;
    }

    private void resizeArrays() {
        int capacity = Math.min(ARRAY_MAX, arraySize + arraySize / 2 + 2);
        hashes = Arrays.copyOf(hashes, capacity);
        pairs = Arrays.copyOf(pairs, 2 * capacity);
    }

    private V removeAt(int index) {
        V value = valueAt(index);
        arraySize--;
        System.arraycopy(hashes, index + 1, hashes, index, arraySize - index);
        System.arraycopy(pairs, 2 * index + 2, pairs, 2 * index, 2 * (arraySize - index));
        pairs[2 * arraySize] = null;
        pairs[2 * arraySize + 1] = null;
        return value;
    }

    /** Removes a key and returns its value, or null if the key was absent. */
    public @Nullable V remove(K key) {
        if (map != null) {
            return map.remove(key);
        }
        int index = indexOf(key);
        return index < 0 ? null : removeAt(index);
    }

    /** Releases unused capacity. The cost of copying is amortised over the removals since the last copy. */
    public void shrink() {
        Map<K, V> large = map;
        if (size() == 0) {
            clear();
        } else if (large != null && (peakSize > SLACK * large.size() || large.size() < ARRAY_MAX * 2 / 3)) {
            clear();
            large.forEach(this::put);
        } else if (hashes.length > SLACK * arraySize) {
            resizeArrays();
        }
    }

    /** Returns the values in the map's order. The view is valid until the next modification. */
    public Collection<V> values() {
        if (map != null) {
            return Collections.unmodifiableCollection(map.values());
        }
        return new AbstractList<>() {
            @Override
            public V get(int index) {
                return valueAt(Objects.checkIndex(index, arraySize));
            }

            @Override
            public int size() {
                return arraySize;
            }
        };
    }

    /** Returns the number of entries. */
    public int size() {
        return map == null ? arraySize : map.size();
    }

    /** Removes all entries and releases their memory. */
    public void clear() {
        hashes = NO_HASHES;
        pairs = NO_PAIRS;
        arraySize = 0;
        map = null;
        peakSize = 0;
    }
}

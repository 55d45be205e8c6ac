package dev.starling.tables;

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
    private static final int ROW_MAX = 48;
    private static final int SLACK = 4;
    private static final int[] NO_HASHES = {};
    private static final @Nullable Object[] NO_PAIRS = {};

    private final boolean byUse;
    private int[] hashes = NO_HASHES;
    /** The key and the value for each element of {@code hashes}. */
    private @Nullable Object[] pairs = NO_PAIRS;

    private int inRow;
    /** If not null, this map holds all entries and the arrays are unused. */
    private @Nullable Map<K, V> map;

    private int most;

    /**
     * Creates an empty map.
     *
     * @param byUse true for access order, in which a key moves to the end when it is read or written; false for
     *     insertion order
     */
    public ShrinkingMap(boolean byUse) {
        this.byUse = byUse;
    }

    private int placeOf(K key) {
        int hash = inRow == 0 ? 0 : key.hashCode();
        for (int place = 0; place < inRow; place++) {
            if (hashes[place] == hash && key.equals(pairs[2 * place])) {
                return place;
            }
        }
        return -1;
    }

    @SuppressWarnings("unchecked") // Even indexes hold only keys.
    private K keyAt(int place) {
        return (K) Objects.requireNonNull(pairs[2 * place]);
    }

    @SuppressWarnings("unchecked") // Odd indexes hold only values.
    private V valueAt(int place) {
        return (V) Objects.requireNonNull(pairs[2 * place + 1]);
    }

    /** Returns the value for a key, or null if the key is absent. */
    public @Nullable V get(K key) {
        if (map != null) {
            return map.get(key);
        }
        int place = placeOf(key);
        return place < 0 ? null : valueAt(use(place));
    }

    /** Records an access and returns the entry's new index. */
    private int use(int place) {
        if (!byUse || place == inRow - 1) {
            return place;
        }
        int hash = hashes[place];
        K key = keyAt(place);
        append(hash, key, takeOut(place));
        return inRow - 1;
    }

    /** Returns whether the key is present. This does not count as an access. */
    public boolean containsKey(K key) {
        return map != null ? map.containsKey(key) : placeOf(key) >= 0;
    }

    /** Sets the value for a key. In insertion order, an existing key retains its position. */
    public void put(K key, V value) {
        int place = placeOf(key);
        if (place >= 0) {
            pairs[2 * use(place) + 1] = value;
        } else if (map == null && inRow < ROW_MAX) {
            append(key.hashCode(), key, value);
        } else {
            map = map == null ? rowAsMap() : map;
            map.put(key, value);
            most = Math.max(most, map.size());
        }
    }

    private Map<K, V> rowAsMap() {
        Map<K, V> all = new LinkedHashMap<>(2 * ROW_MAX, 0.75f, byUse);
        for (int place = 0; place < inRow; place++) {
            all.put(keyAt(place), valueAt(place));
        }
        clear();
        return all;
    }

    private void append(int hash, K key, V value) {
        if (inRow == hashes.length) {
            fitRow();
        }
        hashes[inRow] = hash;
        pairs[2 * inRow] = key;
        pairs[2 * inRow + 1] = value;
        inRow++;
    }

    private void fitRow() {
        int room = Math.min(ROW_MAX, inRow + inRow / 2 + 2);
        hashes = Arrays.copyOf(hashes, room);
        pairs = Arrays.copyOf(pairs, 2 * room);
    }

    private V takeOut(int place) {
        V value = valueAt(place);
        inRow--;
        System.arraycopy(hashes, place + 1, hashes, place, inRow - place);
        System.arraycopy(pairs, 2 * place + 2, pairs, 2 * place, 2 * (inRow - place));
        pairs[2 * inRow] = null;
        pairs[2 * inRow + 1] = null;
        return value;
    }

    /** Removes a key and returns its value, or null if the key was absent. */
    public @Nullable V remove(K key) {
        if (map != null) {
            return map.remove(key);
        }
        int place = placeOf(key);
        return place < 0 ? null : takeOut(place);
    }

    /** Releases unused capacity. The cost of copying is amortised over the removals since the last copy. */
    public void shrink() {
        Map<K, V> large = map;
        if (size() == 0) {
            clear();
        } else if (large != null && (most > SLACK * large.size() || large.size() < ROW_MAX * 2 / 3)) {
            clear();
            large.forEach(this::put);
        } else if (hashes.length > SLACK * inRow) {
            fitRow();
        }
    }

    /** Returns the values in the map's order. The view is valid until the next modification. */
    public Collection<V> values() {
        if (map != null) {
            return Collections.unmodifiableCollection(map.values());
        }
        return new AbstractList<>() {
            @Override
            public V get(int place) {
                return valueAt(Objects.checkIndex(place, inRow));
            }

            @Override
            public int size() {
                return inRow;
            }
        };
    }

    /** Returns the number of entries. */
    public int size() {
        return map == null ? inRow : map.size();
    }

    /** Removes all entries and releases their memory. */
    public void clear() {
        hashes = NO_HASHES;
        pairs = NO_PAIRS;
        inRow = 0;
        map = null;
        most = 0;
    }
}

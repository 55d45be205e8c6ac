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
 * A map in the order of insertion, or of use, that takes little memory and gives it back: the JDK's have an object for each entry, and keep the room of
 * their fullest moment for ever. A peer has dozens of tables that are full while it joins and nearly empty from then on, and a simulation has many
 * peers. Few entries stand in a row; many in a map of the JDK's, which withstands chosen collisions.
 *
 * @param <K> keys with value equality
 * @param <V> values
 */
public final class ShrinkingMap<K, V> {
    private static final int ROW_MAX = 48;
    private static final int SLACK = 4;
    private static final int[] NO_HASHES = {};
    private static final @Nullable Object[] NO_PAIRS = {};

    private final boolean byUse;
    private int[] hashes = NO_HASHES;
    /** Key and value for each hash. */
    private @Nullable Object[] pairs = NO_PAIRS;

    private int inRow;
    /** Has all entries, unless it is null. */
    private @Nullable Map<K, V> map;

    private int most;

    /** @param byUse whether a key that is looked up or set goes to the end */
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

    @SuppressWarnings("unchecked") // only keys are put there
    private K keyAt(int place) {
        return (K) Objects.requireNonNull(pairs[2 * place]);
    }

    @SuppressWarnings("unchecked") // only values are put there
    private V valueAt(int place) {
        return (V) Objects.requireNonNull(pairs[2 * place + 1]);
    }

    /** Null where there is none. */
    public @Nullable V get(K key) {
        if (map != null) {
            return map.get(key);
        }
        int place = placeOf(key);
        return place < 0 ? null : valueAt(use(place));
    }

    /** Returns where the entry is afterwards. */
    private int use(int place) {
        if (!byUse || place == inRow - 1) {
            return place;
        }
        int hash = hashes[place];
        K key = keyAt(place);
        append(hash, key, takeOut(place));
        return inRow - 1;
    }

    /** This is no use of the key. */
    public boolean containsKey(K key) {
        return map != null ? map.containsKey(key) : placeOf(key) >= 0;
    }

    /** Sets the value; in the order of insertion a key that is there keeps its place. */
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

    /** Returns the value that it had, or null. */
    public @Nullable V remove(K key) {
        if (map != null) {
            return map.remove(key);
        }
        int place = placeOf(key);
        return place < 0 ? null : takeOut(place);
    }

    /** Gives back the room of what has left; the removals since the last copy pay for the next. */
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

    /** In their order; holds until the next change. */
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

    /** How many entries there are. */
    public int size() {
        return map == null ? inRow : map.size();
    }

    /** Leaves no entry, and no room. */
    public void clear() {
        hashes = NO_HASHES;
        pairs = NO_PAIRS;
        inRow = 0;
        map = null;
        most = 0;
    }
}

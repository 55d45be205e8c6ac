package dev.starling.tables;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A map in the order of insertion, or of use, that gives memory back: the JDK's keep the room of their fullest moment for ever. A peer has dozens of
 * tables that are full while it joins and nearly empty from then on, and a simulation has many peers.
 */
final class ShrinkingMap<K, V> {
    /** Room for so few is not worth a copy. */
    private static final int SMALL = 12;

    private static final int SLACK = 4;

    private final boolean byUse;
    private @Nullable Map<K, V> map;
    private int most;

    /** @param byUse whether a key that is looked up goes to the end */
    ShrinkingMap(boolean byUse) {
        this.byUse = byUse;
    }

    @Nullable
    V get(K key) {
        return map == null ? null : map.get(key);
    }

    boolean containsKey(K key) {
        return map != null && map.containsKey(key);
    }

    void put(K key, V value) {
        if (map == null) {
            map = empty();
        }
        map.put(key, value);
        most = Math.max(most, map.size());
    }

    private Map<K, V> empty() {
        return new LinkedHashMap<>(4, 0.75f, byUse);
    }

    @Nullable
    V remove(K key) {
        return map == null ? null : map.remove(key);
    }

    /** Gives back the room of what has left; the removals since the last copy pay for the next. */
    void shrink() {
        if (map == null || map.isEmpty()) {
            clear();
        } else if (most > SMALL && most > SLACK * map.size()) {
            Map<K, V> smaller = empty();
            smaller.putAll(map);
            map = smaller;
            most = smaller.size();
        }
    }

    Collection<V> values() {
        return map == null ? List.of() : map.values();
    }

    int size() {
        return map == null ? 0 : map.size();
    }

    void clear() {
        map = null;
        most = 0;
    }
}

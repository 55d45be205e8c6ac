package dev.starling.internal.core.crypto.simulation;

import dev.starling.core.Bytes;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A fixed-size, two-way set-associative cache for the results of a pure function. All simulations of a process share it
 * without a lock: entries have only final fields (JLS §17.5), so a data race can only cause a miss.
 *
 * @param <V> the type of the results, which must not be modified once they are stored
 */
public final class ResultCache<V> {
    private record Entry<V>(Bytes key, V value) {}

    private final @Nullable Entry<V>[] entries;

    /** Creates a cache for the given number of results, which must be even. */
    @SuppressWarnings("unchecked")
    public ResultCache(int capacity) {
        entries = (Entry<V>[]) new Entry<?>[capacity];
    }

    /** Returns the cached result, or computes and stores it. */
    public V get(Bytes key, Supplier<V> function) {
        int set = Math.floorMod(key.hashCode(), entries.length) & ~1;
        Entry<V> recent = entries[set];
        if (recent != null && recent.key.equals(key)) {
            return recent.value;
        }
        Entry<V> entry = entries[set + 1];
        if (entry == null || !entry.key.equals(key)) {
            entry = new Entry<>(key, function.get());
        }
        entries[set + 1] = recent;
        entries[set] = entry;
        return entry.value;
    }
}

package dev.starling.document;

import dev.starling.core.Bytes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Encoded updates that are held back as a whole. Each waits for one id, and is examined again when that has arrived. */
final class HeldUpdates {
    private static final int ENTRY_WEIGHT = 250;

    private final Map<ClientStructs, TreeMap<Long, Set<Bytes>>> byDependency = new LinkedHashMap<>(0);
    private long weight;

    void add(byte[] update, StructId missing) {
        if (byDependency
                .computeIfAbsent(missing.client(), any -> new TreeMap<>())
                .computeIfAbsent(missing.clock(), any -> new LinkedHashSet<>(2))
                .add(Bytes.of(update))) {
            weight += ENTRY_WEIGHT + update.length;
        }
    }

    /** Removes and returns the updates whose awaited id has arrived. */
    List<Bytes> takeReady() {
        if (isEmpty()) {
            return List.of();
        }
        List<Bytes> ready = new ArrayList<>();
        byDependency.forEach((client, byClock) -> {
            SortedMap<Long, Set<Bytes>> arrived = byClock.headMap(client.nextClock());
            arrived.values().forEach(ready::addAll);
            arrived.clear();
        });
        byDependency.values().removeIf(Map::isEmpty);
        for (Bytes update : ready) {
            weight -= ENTRY_WEIGHT + update.length();
        }
        return ready;
    }

    List<Bytes> all() {
        List<Bytes> all = new ArrayList<>();
        byDependency.values().forEach(byClock -> byClock.values().forEach(all::addAll));
        return all;
    }

    long weight() {
        return weight;
    }

    boolean isEmpty() {
        return byDependency.isEmpty();
    }

    void clear() {
        byDependency.clear();
        weight = 0;
    }
}

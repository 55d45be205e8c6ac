package dev.starling.document;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Things that each wait for one id. Finding those whose id has arrived does not visit the others. */
final class Waiters<T> {
    private final Map<ClientStructs, NavigableMap<Long, List<T>>> byClient = new HashMap<>(0);

    void add(StructId awaited, T waiter) {
        byClient.computeIfAbsent(awaited.client(), any -> new TreeMap<>())
                .computeIfAbsent(awaited.clock(), any -> new ArrayList<>(1))
                .add(waiter);
    }

    /** Removes and returns those that wait for an id which a client now has, with the lowest clock first. */
    List<T> takeArrived(ClientStructs client) {
        NavigableMap<Long, List<T>> byClock = byClient.get(client);
        if (byClock == null) {
            return List.of();
        }
        List<T> arrived = new ArrayList<>(1);
        while (!byClock.isEmpty() && byClock.firstKey() < client.nextClock()) {
            arrived.addAll(byClock.pollFirstEntry().getValue());
        }
        if (byClock.isEmpty()) {
            byClient.remove(client);
        }
        return arrived;
    }

    void clear() {
        byClient.clear();
    }
}

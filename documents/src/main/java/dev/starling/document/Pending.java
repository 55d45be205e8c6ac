package dev.starling.document;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Structs and deletions whose dependencies have not arrived. Readers do not see them, but they are forwarded to other
 * replicas.
 */
final class Pending {
    private final Map<Replica, List<Struct>> structs = new HashMap<>();
    private final Map<Replica, Long> missing = new HashMap<>();
    private Ranges deletions = new Ranges();

    /** The memory use of the structs in bytes. The next field holds its value after the last deduplication. */
    private long weight;

    private long tidyWeight;

    Pending() {}

    void add(Arrivals.Waiting waiting) {
        if (waiting.structs().isEmpty()) {
            return;
        }
        waiting.structs().forEach((client, rows) -> {
            structs.computeIfAbsent(client, any -> new ArrayList<>()).addAll(rows);
            weight += weight(rows);
        });
        waiting.missing().forEach((client, clock) -> missing.merge(client, clock, Math::min));
        if (weight > 2 * tidyWeight) {
            // Duplicates accumulate, because neighbours resend their pending structs in every synchronization.
            structs.putAll(Union.of(List.of(structs)));
            weight = structs.values().stream().mapToLong(Pending::weight).sum();
            tidyWeight = weight;
        }
    }

    private static long weight(List<Struct> some) {
        return some.stream().mapToLong(Struct::weight).sum();
    }

    /** Returns the approximate memory use in bytes. */
    long weight() {
        return deletions.isEmpty() ? weight : weight + deletions.weight();
    }

    /** Returns whether a missing dependency has arrived. */
    boolean isReady() {
        return !missing.isEmpty()
                && missing.entrySet().stream()
                        .anyMatch(need -> need.getValue() < need.getKey().next());
    }

    /** Removes and returns all pending structs, sorted by clock. */
    Map<Replica, List<Struct>> take() {
        Map<Replica, List<Struct>> all = new HashMap<>(structs);
        structs.clear();
        missing.clear();
        weight = 0;
        tidyWeight = 0;
        all.values().forEach(row -> row.sort(Comparator.comparingLong(struct -> struct.clock)));
        return all;
    }

    Map<Replica, List<Struct>> structs() {
        return structs;
    }

    Ranges deletions() {
        return deletions;
    }

    Ranges takeDeletions() {
        Ranges all = deletions;
        deletions = new Ranges();
        return all;
    }

    boolean isEmpty() {
        return structs.isEmpty() && deletions.isEmpty();
    }
}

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
final class PendingUpdates {
    private final Map<ClientStructs, List<Struct>> structs = new HashMap<>();
    private final Map<ClientStructs, Long> missing = new HashMap<>();
    private DeleteSet deletions = new DeleteSet();

    /** The memory use of the structs in bytes. The next field holds its value after the last deduplication. */
    private long weight;

    private long deduplicatedWeight;

    PendingUpdates() {}

    void add(StructIntegrator.Waiting waiting) {
        if (waiting.structs().isEmpty()) {
            return;
        }
        waiting.structs().forEach((client, rows) -> {
            structs.computeIfAbsent(client, any -> new ArrayList<>()).addAll(rows);
            weight += weight(rows);
        });
        waiting.missing().forEach((client, clock) -> missing.merge(client, clock, Math::min));
        if (weight > 2 * deduplicatedWeight) {
            // Duplicates accumulate, because neighbours resend their pending structs in every synchronization.
            structs.putAll(UpdateMerger.of(List.of(structs)));
            weight = structs.values().stream().mapToLong(PendingUpdates::weight).sum();
            deduplicatedWeight = weight;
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
                        .anyMatch(need -> need.getValue() < need.getKey().nextClock());
    }

    /** Removes and returns all pending structs, sorted by clock. */
    Map<ClientStructs, List<Struct>> take() {
        Map<ClientStructs, List<Struct>> all = new HashMap<>(structs);
        structs.clear();
        missing.clear();
        weight = 0;
        deduplicatedWeight = 0;
        all.values().forEach(row -> row.sort(Comparator.comparingLong(struct -> struct.clock)));
        return all;
    }

    Map<ClientStructs, List<Struct>> structs() {
        return structs;
    }

    DeleteSet deletions() {
        return deletions;
    }

    DeleteSet takeDeletions() {
        DeleteSet all = deletions;
        deletions = new DeleteSet();
        return all;
    }

    boolean isEmpty() {
        return structs.isEmpty() && deletions.isEmpty();
    }
}

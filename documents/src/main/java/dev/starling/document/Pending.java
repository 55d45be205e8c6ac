package dev.starling.document;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What has come before something that it needs: invisible, but handed on to others. */
final class Pending {
    private final Map<Replica, List<Struct>> structs = new HashMap<>();
    private final Map<Replica, Long> missing = new HashMap<>();
    private Ranges deletions = new Ranges();

    /** Of the structs, in bytes of memory; and what that was when nothing was there twice. */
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
            // Neighbours hand on what waits whenever they are asked.
            structs.putAll(Union.of(List.of(structs)));
            weight = structs.values().stream().mapToLong(Pending::weight).sum();
            tidyWeight = weight;
        }
    }

    private static long weight(List<Struct> some) {
        return some.stream().mapToLong(Struct::weight).sum();
    }

    /** Bytes of memory that it takes, about. */
    long weight() {
        return deletions.isEmpty() ? weight : weight + deletions.weight();
    }

    /** Whether something has come that others wait for. */
    boolean isReady() {
        return !missing.isEmpty()
                && missing.entrySet().stream()
                        .anyMatch(need -> need.getValue() < need.getKey().next());
    }

    /** Takes out all that waits, in the order of its clocks. */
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

package dev.starling.document;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Merges the structs of several updates, so that each clock occurs once and skip structs fill the gaps. */
final class Union {
    private Union() {}

    static Map<Replica, List<Struct>> of(Collection<Map<Replica, List<Struct>>> updates) {
        Map<Replica, List<Part>> parts = new HashMap<>();
        int source = 0;
        for (Map<Replica, List<Struct>> update : updates) {
            int from = source++;
            update.forEach((client, structs) -> {
                List<Part> all = parts.computeIfAbsent(client, any -> new ArrayList<>());
                structs.stream()
                        .filter(struct -> !(struct instanceof Skipped))
                        .forEach(struct -> all.add(new Part(struct, from)));
            });
        }
        Map<Replica, List<Struct>> joined = new HashMap<>();
        parts.forEach((client, all) -> joined.put(client, join(client, all)));
        return joined;
    }

    /** A struct and the index of the update that it came from. */
    private record Part(Struct struct, int source) {}

    private static List<Struct> join(Replica client, List<Part> parts) {
        parts.sort(Comparator.comparingLong(part -> part.struct.clock));
        List<Struct> joined = new ArrayList<>();
        int source = -1;
        for (Part part : parts) {
            Struct struct = part.struct;
            if (!joined.isEmpty()) {
                long end = joined.getLast().end();
                if (struct.end() <= end && struct.clock < end) {
                    continue;
                }
                if (struct.clock > end) {
                    joined.add(new Skipped(client, end, struct.clock - end));
                } else if (struct.clock < end) {
                    struct = struct.without(end - struct.clock);
                }
                // Structs that one update keeps separate stay separate.
                if (part.source != source
                        && joined.getLast() instanceof Collected last
                        && struct instanceof Collected) {
                    joined.removeLast();
                    struct = new Collected(client, last.clock, last.length + struct.length);
                }
            }
            joined.add(struct);
            source = part.source;
        }
        return joined;
    }

    /** Returns the structs from each client's known clock onwards. */
    static Map<Replica, List<Struct>> after(Map<Replica, List<Struct>> all, Map<Long, Long> known) {
        Map<Replica, List<Struct>> rest = new HashMap<>();
        all.forEach((client, structs) -> {
            long from = known.getOrDefault(client.id, 0L);
            List<Struct> after = new ArrayList<>();
            for (Struct struct : structs) {
                if (struct.end() > from && !(after.isEmpty() && struct instanceof Skipped)) {
                    after.add(struct.clock < from ? struct.without(from - struct.clock) : struct);
                }
            }
            if (!after.isEmpty()) {
                rest.put(client, after);
            }
        });
        return rest;
    }

    /** Returns a document's structs merged with its pending structs, from the known clocks onwards. */
    static Map<Replica, List<Struct>> withPending(
            Store store, Map<Replica, List<Struct>> pending, Map<Long, Long> known) {
        Map<Replica, List<Struct>> present = new HashMap<>();
        for (Replica client : store.writers()) {
            List<Struct> structs = new ArrayList<>(client.size());
            for (int i = 0; i < client.size(); i++) {
                structs.add(client.at(i));
            }
            present.put(client, structs);
        }
        return after(of(List.of(present, pending)), known);
    }
}

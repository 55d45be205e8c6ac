package dev.starling.document;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Merges the structs of several updates, so that each clock occurs once and skip structs fill the gaps. */
final class UpdateMerger {
    private UpdateMerger() {}

    static Map<ClientStructs, List<Struct>> of(Collection<Map<ClientStructs, List<Struct>>> updates) {
        Map<ClientStructs, List<Part>> parts = new HashMap<>();
        int source = 0;
        for (Map<ClientStructs, List<Struct>> update : updates) {
            int from = source++;
            update.forEach((client, structs) -> {
                List<Part> all = parts.computeIfAbsent(client, any -> new ArrayList<>());
                structs.stream()
                        .filter(struct -> !(struct instanceof SkipStruct))
                        .forEach(struct -> all.add(new Part(struct, from)));
            });
        }
        Map<ClientStructs, List<Struct>> joined = new HashMap<>();
        parts.forEach((client, all) -> joined.put(client, join(client, all)));
        return joined;
    }

    /** A struct and the index of the update that it came from. */
    private record Part(Struct struct, int source) {}

    private static List<Struct> join(ClientStructs client, List<Part> parts) {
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
                    joined.add(new SkipStruct(client, end, struct.clock - end));
                } else if (struct.clock < end) {
                    struct = struct.without(end - struct.clock);
                }
                // Structs that one update keeps separate stay separate.
                if (part.source != source && joined.getLast() instanceof GcStruct last && struct instanceof GcStruct) {
                    joined.removeLast();
                    struct = new GcStruct(client, last.clock, last.length + struct.length);
                }
            }
            joined.add(struct);
            source = part.source;
        }
        return joined;
    }

    /** Returns the structs from each client's known clock onwards. */
    static Map<ClientStructs, List<Struct>> after(Map<ClientStructs, List<Struct>> all, Map<Long, Long> known) {
        Map<ClientStructs, List<Struct>> rest = new HashMap<>();
        all.forEach((client, structs) -> {
            long from = known.getOrDefault(client.id, 0L);
            List<Struct> after = new ArrayList<>();
            for (Struct struct : structs) {
                if (struct.end() > from && !(after.isEmpty() && struct instanceof SkipStruct)) {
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
    static Map<ClientStructs, List<Struct>> withPending(
            StructStore store, Map<ClientStructs, List<Struct>> pending, Map<Long, Long> known) {
        Map<ClientStructs, List<Struct>> present = new HashMap<>();
        for (ClientStructs client : store.writers()) {
            List<Struct> structs = new ArrayList<>(client.size());
            for (int i = 0; i < client.size(); i++) {
                structs.add(client.at(i));
            }
            present.put(client, structs);
        }
        return after(of(List.of(present, pending)), known);
    }
}

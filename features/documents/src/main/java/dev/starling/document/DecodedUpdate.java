package dev.starling.document;

import dev.starling.internal.documents.wire.StructReader;
import dev.starling.internal.documents.wire.StructWriter;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** An update that has been decoded for a document, but not applied. */
record DecodedUpdate(Map<ClientStructs, List<Struct>> structs, DeleteSet deleted) {
    static DecodedUpdate read(byte[] update, StructStore store) {
        return read(StructReader.format1(update), store);
    }

    static DecodedUpdate read(StructReader in, StructStore store) {
        in.in().allow(store.weightMax);
        Map<ClientStructs, List<Struct>> structs = StructCodec.read(in, store);
        DeleteSet deleted = new DeleteSet();
        DeleteSet.read(in, store, deleted::add);
        return new DecodedUpdate(structs, deleted);
    }

    /** Returns an id that the update needs and that neither the document nor the update has, or null if all of it can be applied. */
    @Nullable
    StructId missingDependency() {
        Map<ClientStructs, Long> ends = new HashMap<>();
        for (Map.Entry<ClientStructs, List<Struct>> row : structs.entrySet()) {
            long end = row.getKey().nextClock();
            for (Struct struct : row.getValue()) {
                if (!(struct instanceof SkipStruct)) {
                    if (struct.clock > end) {
                        return new StructId(struct.client, struct.clock - 1);
                    }
                    end = Math.max(end, struct.end());
                }
            }
            // A skip at the end, which Yjs never writes, makes the skipped ids a dependency.
            if (!row.getValue().isEmpty() && row.getValue().getLast().end() > end) {
                return new StructId(row.getKey(), row.getValue().getLast().end() - 1);
            }
            ends.put(row.getKey(), end);
        }
        ToLongFunction<ClientStructs> endOf = client -> {
            Long end = ends.get(client);
            return end == null ? client.nextClock() : end;
        };
        for (List<Struct> row : structs.values()) {
            for (Struct struct : row) {
                StructId missing = struct instanceof Item item && item.end() > item.client.nextClock()
                        ? item.dependencyBeyond(endOf)
                        : null;
                if (missing != null) {
                    return missing;
                }
            }
        }
        for (ClientStructs client : deleted.clients()) {
            DeleteSet.ClockRanges ranges = deleted.of(client);
            long last = ranges.until(ranges.size() - 1) - 1;
            if (last >= endOf.applyAsLong(client)) {
                return new StructId(client, last);
            }
        }
        return null;
    }

    /** Returns the clock that each client must reach, with this update's own structs, so that all of it can be applied. */
    Map<ClientStructs, Long> requiredClocks() {
        Map<ClientStructs, Long> required = new LinkedHashMap<>();
        structs.forEach((client, row) -> {
            for (Struct struct : row) {
                required.merge(client, struct.end(), Math::max);
                if (struct instanceof Item item) {
                    item.namedIds().forEach(id -> required.merge(id.client(), id.clock() + 1, Math::max));
                }
            }
        });
        for (ClientStructs client : deleted.clients()) {
            DeleteSet.ClockRanges ranges = deleted.of(client);
            required.merge(client, ranges.until(ranges.size() - 1), Math::max);
        }
        return required;
    }

    /** Returns the ids of the structs. */
    DeleteSet written() {
        DeleteSet written = new DeleteSet();
        structs.forEach((client, all) -> all.stream()
                .filter(struct -> !(struct instanceof SkipStruct))
                .forEach(struct -> written.add(client, struct.clock, struct.length)));
        return written;
    }

    byte[] write(StructWriter out) {
        StructCodec.write(out, structs);
        deleted.write(out);
        return out.toBytes();
    }
}

package dev.starling.document;

import dev.starling.internal.documents.wire.StructReader;
import dev.starling.internal.documents.wire.StructWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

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

    /**
     * Returns the ids that the update needs and that neither the document nor the update has, but only the last one of each client. All of
     * the update can be applied if there is none.
     */
    List<StructId> missingDependencies() {
        Map<ClientStructs, Long> missing = new LinkedHashMap<>();
        Map<ClientStructs, Long> ends = new HashMap<>();
        structs.forEach((client, row) -> ends.put(client, findGaps(client, row, missing)));
        for (List<Struct> row : structs.values()) {
            for (Struct struct : row) {
                if (struct instanceof Item item
                        && item.end() > item.client.nextClock()
                        && item.missingDependency() != null) {
                    item.namedIds().forEach(id -> require(id.client(), id.clock(), ends, missing));
                }
            }
        }
        for (ClientStructs client : deleted.clients()) {
            DeleteSet.ClockRanges ranges = deleted.of(client);
            require(client, ranges.until(ranges.size() - 1) - 1, ends, missing);
        }
        List<StructId> ids = new ArrayList<>(missing.size());
        missing.forEach((client, clock) -> ids.add(new StructId(client, clock)));
        return ids;
    }

    /** Notes the last clock that is missing before or between a client's structs, and returns the clock that they reach. */
    private static long findGaps(ClientStructs client, List<Struct> row, Map<ClientStructs, Long> missing) {
        long end = client.nextClock();
        for (Struct struct : row) {
            if (!(struct instanceof SkipStruct)) {
                if (struct.clock > end) {
                    missing.put(client, struct.clock - 1);
                }
                end = Math.max(end, struct.end());
            }
        }
        // A skip at the end, which Yjs never writes, makes the skipped ids a dependency.
        if (!row.isEmpty() && row.getLast().end() > end) {
            missing.put(client, row.getLast().end() - 1);
        }
        return end;
    }

    private static void require(
            ClientStructs client, long clock, Map<ClientStructs, Long> ends, Map<ClientStructs, Long> missing) {
        if (clock >= client.nextClock() && clock >= ends.getOrDefault(client, 0L)) {
            missing.merge(client, clock, Math::max);
        }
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
        for (List<Struct> row : structs.values()) {
            for (Struct struct : row) {
                if (!(struct instanceof SkipStruct)) {
                    written.add(struct.client, struct.clock, struct.length);
                }
            }
        }
        return written;
    }

    byte[] write(StructWriter out) {
        StructCodec.write(out, structs);
        deleted.write(out);
        return out.toBytes();
    }
}

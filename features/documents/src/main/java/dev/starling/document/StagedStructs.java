package dev.starling.document;

import static dev.starling.internal.documents.sync.DocumentAccess.CRDT;

import dev.starling.document.MalformedUpdate.DocumentFull;
import dev.starling.internal.documents.sync.IdRanges;
import dev.starling.internal.documents.sync.StagedUpdate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A staged update whose parts are kept decoded, in the objects that the document then takes over. */
final class StagedStructs implements StagedUpdate {
    private final Document document;
    private final DecodedUpdate parts = new DecodedUpdate(new LinkedHashMap<>(), new DeleteSet());
    private long structBytes;

    StagedStructs(Document document) {
        this.document = document;
    }

    @Override
    public void add(byte[] part) {
        DecodedUpdate decoded = DecodedUpdate.read(part, document.store());
        long more = StructCodec.weightOfNewStructs(decoded.structs());
        if (more > 0 && structBytes + more > document.memoryBytesMax()) {
            throw new DocumentFull(document.memoryBytesMax());
        }
        structBytes += more;
        decoded.structs()
                .forEach((client, row) -> parts.structs()
                        .computeIfAbsent(client, any -> new ArrayList<>())
                        .addAll(row));
        parts.deleted().addAll(decoded.deleted());
    }

    @Override
    public long memoryBytes() {
        return structBytes + parts.deleted().weight();
    }

    @Override
    public IdRanges writtenIds() {
        DeleteSet written = new DeleteSet();
        parts.structs().forEach((client, row) -> {
            if (!row.isEmpty()) {
                written.add(client, 0, row.getLast().end());
            }
        });
        return IdRanges.union(List.of(CRDT.writtenIds(document), written.toIdRanges()));
    }

    @Override
    public IdRanges deletedIds() {
        DeleteSet deleted = DeleteSet.deletedIn(document.store());
        deleted.addAll(parts.deleted());
        parts.structs()
                .values()
                .forEach(row -> row.stream()
                        .filter(StagedStructs::arrivesDeleted)
                        .forEach(struct -> deleted.add(struct.client, struct.clock, struct.length)));
        return deleted.toIdRanges();
    }

    @Override
    public long deletedFingerprint() {
        boolean deletes = !parts.deleted().isEmpty()
                || parts.structs().values().stream().flatMap(List::stream).anyMatch(StagedStructs::arrivesDeleted);
        if (!deletes) {
            return CRDT.digest(document).deleted();
        }
        IdRanges all = deletedIds();
        return all.fingerprint(0, all.size());
    }

    private static boolean arrivesDeleted(Struct struct) {
        return struct instanceof GcStruct
                || (struct instanceof Item item && item.content instanceof ItemContent.Deleted);
    }

    @Override
    public void commit(@Nullable Object origin) {
        try {
            document.apply(parts, origin);
        } finally {
            parts.structs().clear();
            parts.deleted().clear();
            structBytes = 0;
        }
    }
}

package dev.starling.document;

import dev.starling.internal.documents.sync.IdRanges;
import dev.starling.internal.documents.wire.MalformedUpdate;
import dev.starling.internal.documents.wire.MalformedUpdate.DocumentFull;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects the parts of a difference, so that a document changes in one transaction from its old state to the new one. The parts
 * are kept decoded, in the objects that the document then takes over. Use it like its document: from one thread at a time.
 */
public final class StagedUpdate {
    private final Document document;
    private final DecodedUpdate parts = new DecodedUpdate(new LinkedHashMap<>(), new DeleteSet());
    private long structBytes;

    /** Creates an empty update for a document. */
    public StagedUpdate(Document document) {
        this.document = document;
    }

    /**
     * Adds an update in format 1. The insertions of each client must be added in the order of their clocks.
     *
     * @throws MalformedUpdate if the part is invalid
     * @throws DocumentFull if the insertions alone would exceed the document's memory limit
     */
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

    /** Returns the approximate memory use in bytes. */
    public long memoryBytes() {
        return structBytes + parts.deleted().weight();
    }

    /** Returns the ids that the document has or gets from this update, with one range for each client. */
    public IdRanges writtenIds() {
        DeleteSet written = new DeleteSet();
        parts.structs().forEach((client, row) -> {
            if (!row.isEmpty()) {
                written.add(client, 0, row.getLast().end());
            }
        });
        return IdRanges.union(List.of(Updates.writtenIds(document), written.toIdRanges()));
    }

    /** Returns the ids that are deleted in the document or by this update. This visits all items of both. */
    public IdRanges deletedIds() {
        DeleteSet deleted = DeleteSet.deletedIn(document.store());
        deleted.addAll(parts.deleted());
        parts.structs()
                .values()
                .forEach(row -> row.stream()
                        .filter(StagedUpdate::arrivesDeleted)
                        .forEach(struct -> deleted.add(struct.client, struct.clock, struct.length)));
        return deleted.toIdRanges();
    }

    /** Returns the fingerprint of {@link #deletedIds}, without visiting the document's items unless both have deletions. */
    public long deletedFingerprint() {
        boolean deletes = !parts.deleted().isEmpty()
                || parts.structs().values().stream().flatMap(List::stream).anyMatch(StagedUpdate::arrivesDeleted);
        if (!deletes) {
            return Updates.digest(document).deleted();
        }
        IdRanges all = deletedIds();
        return all.fingerprint(0, all.size());
    }

    private static boolean arrivesDeleted(Struct struct) {
        return struct instanceof GcStruct
                || (struct instanceof Item item && item.content instanceof ItemContent.Deleted);
    }

    /**
     * Applies all parts as one transaction, or none of them. This object is empty afterwards.
     *
     * @throws MalformedUpdate if a dependency is missing
     * @throws DocumentFull if the document would grow beyond its memory limit
     */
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

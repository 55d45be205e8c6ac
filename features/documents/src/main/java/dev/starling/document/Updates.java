package dev.starling.document;

import dev.starling.core.Bytes;
import dev.starling.internal.documents.sync.Digest;
import dev.starling.internal.documents.sync.IdRanges;
import dev.starling.internal.documents.sync.PartSource;
import dev.starling.internal.documents.wire.ByteReader;
import dev.starling.internal.documents.wire.ByteWriter;
import dev.starling.internal.documents.wire.StructReader;
import dev.starling.internal.documents.wire.StructWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Operations on encoded updates, for servers that only store and forward them, and for providers that compare replicas. The methods
 * without a document are thread-safe. All throw {@code MalformedUpdate} for an invalid update.
 */
public final class Updates {
    private Updates() {}

    private static DecodedUpdate read(StructReader in, StructStore store) {
        Map<ClientStructs, List<Struct>> structs = StructCodec.read(in, store);
        DeleteSet deleted = new DeleteSet();
        DeleteSet.read(in, store, deleted::add);
        return new DecodedUpdate(structs, deleted);
    }

    /** Merges updates in format 1 into one update. */
    public static byte[] merge(List<byte[]> updates) {
        return updates.size() == 1 ? updates.getFirst() : merge(updates, StructReader::format1, StructWriter.format1());
    }

    /** Merges updates in format 2 into one update. */
    public static byte[] mergeV2(List<byte[]> updates) {
        return updates.size() == 1 ? updates.getFirst() : merge(updates, StructReader::format2, StructWriter.format2());
    }

    private static byte[] merge(List<byte[]> updates, Function<byte[], StructReader> format, StructWriter out) {
        StructStore store = new StructStore(0);
        List<Map<ClientStructs, List<Struct>>> all = new ArrayList<>();
        DeleteSet deleted = new DeleteSet();
        for (byte[] update : updates) {
            DecodedUpdate parts = read(format.apply(update), store);
            all.add(parts.structs());
            deleted.addAll(parts.deleted());
        }
        Map<ClientStructs, List<Struct>> merged = UpdateMerger.of(all);
        all.forEach(update -> update.forEach((client, row) -> {
            if (!row.isEmpty()) {
                skipUntil(merged, client, row.getLast().end());
            }
        }));
        return new DecodedUpdate(merged, deleted).write(out);
    }

    /** Ends a client's structs with a skip, so that a document holds the update back until the client has reached the clock. */
    private static void skipUntil(Map<ClientStructs, List<Struct>> structs, ClientStructs client, long clock) {
        List<Struct> row = structs.computeIfAbsent(client, any -> new ArrayList<>());
        long end = row.isEmpty() ? Math.max(0, clock - 1) : row.getLast().end();
        if (end < clock) {
            row.add(new SkipStruct(client, end, clock - end));
        }
    }

    /**
     * Replaces updates that a document has applied by what remains of them, without the content that has been deleted since. Each part of
     * the result has all deletions and depends on the document's whole state, so a replica applies all parts together.
     *
     * @param partBytes the approximate size of a part
     * @return at least one part, or empty if they need more than {@code bytesMax}, or one needs twice {@code partBytes}
     */
    public static Optional<List<byte[]>> condense(
            List<byte[]> updates, Document document, int partBytes, long bytesMax) {
        StructStore ids = new StructStore(0);
        Map<Long, Long> known = Document.readVector(new ByteReader(document.stateVector()));
        for (byte[] update : updates) {
            StructCodec.read(StructReader.format1(update), ids).forEach((client, row) -> {
                if (!row.isEmpty() && !(row.getFirst() instanceof SkipStruct)) {
                    known.merge(client.id, row.getFirst().clock, Math::min);
                }
            });
        }
        UpdateParts source = new UpdateParts(document, known);
        DeleteSet deleted = DeleteSet.deletedIn(document.store());
        List<byte[]> parts = new ArrayList<>();
        long bytes = 0;
        do {
            Map<ClientStructs, List<Struct>> structs = source.nextStructs(partBytes);
            document.store().writers().forEach(client -> skipUntil(structs, client, client.nextClock()));
            parts.add(new DecodedUpdate(structs, deleted).write(StructWriter.format1()));
            bytes += parts.getLast().length;
            if (bytes > bytesMax || parts.getLast().length >= 2L * partBytes) {
                return Optional.empty();
            }
        } while (source.hasNext());
        return Optional.of(parts);
    }

    /** Returns the part of an update in format 1 that a replica with this state vector lacks. */
    public static byte[] difference(byte[] update, byte[] stateVector) {
        DecodedUpdate parts = read(StructReader.format1(update), new StructStore(0));
        Map<Long, Long> known = Document.readVector(new ByteReader(stateVector));
        return new DecodedUpdate(UpdateMerger.after(parts.structs(), known), parts.deleted())
                .write(StructWriter.format1());
    }

    /**
     * Returns the encoded size in bytes of the structs in an update, in format 1, that the document lacks. Deletions do
     * not count.
     */
    public static int unappliedBytes(byte[] update, Document document) {
        StructReader in = StructReader.format1(update);
        in.in().allow(document.memoryBytesMax());
        Map<Long, Long> known = Document.readVector(new ByteReader(document.stateVector()));
        Map<ClientStructs, List<Struct>> missing = UpdateMerger.after(StructCodec.read(in, new StructStore(0)), known);
        return missing.isEmpty() ? 0 : new DecodedUpdate(missing, new DeleteSet()).write(StructWriter.format1()).length;
    }

    /** Returns an update in format 1 without its delete set. */
    public static byte[] withoutDeletions(byte[] update) {
        return new DecodedUpdate(StructCodec.read(StructReader.format1(update), new StructStore(0)), new DeleteSet())
                .write(StructWriter.format1());
    }

    /**
     * Returns whether the other updates together contain all insertions and deletions of an update. All are in format
     * 1.
     */
    public static boolean isContainedIn(byte[] update, List<byte[]> others) {
        StructStore store = new StructStore(0);
        DeleteSet written = new DeleteSet();
        DeleteSet deleted = new DeleteSet();
        for (byte[] other : others) {
            DecodedUpdate parts = read(StructReader.format1(other), store);
            written.addAll(parts.written());
            deleted.addAll(parts.deleted());
        }
        DecodedUpdate parts = read(StructReader.format1(update), store);
        return written.containsAll(parts.written()) && deleted.containsAll(parts.deleted());
    }

    /** Returns the digest of a document, in constant time. */
    public static Digest digest(Document document) {
        return document.store().digest();
    }

    /** Returns the ids that a document has integrated, with one range for each client. */
    public static IdRanges writtenIds(Document document) {
        IdRanges.Builder ranges = new IdRanges.Builder();
        document.store().writers().reversed().forEach(client -> ranges.add(client.id, 0, client.nextClock()));
        return ranges.build();
    }

    /** Returns the ids that are deleted in a document. This visits all its items. */
    public static IdRanges deletedIds(Document document) {
        return DeleteSet.deletedIn(document.store()).toIdRanges();
    }

    /** Like {@link Document#encodeState}, as small updates that are to be applied in order. An empty document has none. */
    public static List<byte[]> stateInParts(Document document) {
        return document.stateInParts();
    }

    /** Returns the updates that {@link Document#apply} holds back. */
    public static List<Bytes> heldUpdates(Document document) {
        return document.held().all();
    }

    /** Like {@link Document#encodeDiff}, but without pending updates, so that the receiver can apply all of it. */
    public static byte[] integratedDifference(Document document, byte[] stateVector) {
        Map<Long, Long> known = Document.readVector(new ByteReader(stateVector));
        StructWriter out = StructWriter.format1();
        StructCodec.write(out, document.store(), client -> known.getOrDefault(client.id, 0L));
        DeleteSet.deletedIn(document.store()).write(out);
        return out.toBytes();
    }

    /** Returns whether a deleted element lies before the element at an index, with at most {@code distance} elements in between. */
    public static boolean followsDeletion(SharedArray list, long index, int distance) {
        if (index >= list.node.length) {
            return false;
        }
        SearchMarkers.Marker place = list.node.unit(index);
        long between = index - place.before();
        for (Item item = place.item().left; item != null && between <= distance; item = item.left) {
            if (item.isDeleted()) {
                return true;
            }
            between += item.length;
        }
        return false;
    }

    /**
     * Encodes a document's insertions in parts.
     *
     * @param wanted the ids that the receiver lacks, with one range for each client
     */
    public static PartSource inParts(Document document, IdRanges wanted) {
        return new UpdateParts(document, wanted);
    }

    /**
     * Returns whether the insertions beyond a state vector need more than {@code bytesMax}. Unlike {@link Document#encodeDiff}, this stops
     * at that size and holds only one part at a time.
     */
    public static boolean differenceExceeds(Document document, byte[] stateVector, long bytesMax) {
        return UpdateParts.exceed(document, stateVector, bytesMax);
    }

    /** Converts an update from format 1 to format 2. */
    public static byte[] toFormat2(byte[] update) {
        return read(StructReader.format1(update), new StructStore(0)).write(StructWriter.format2());
    }

    /** Converts an update from format 2 to format 1. */
    public static byte[] toFormat1(byte[] update) {
        return read(StructReader.format2(update), new StructStore(0)).write(StructWriter.format1());
    }

    /** Returns the state vector of a document that has applied only this update, which is in format 1. */
    public static byte[] stateVector(byte[] update) {
        Map<ClientStructs, Long> known = new HashMap<>();
        StructCodec.read(StructReader.format1(update), new StructStore(0)).forEach((client, structs) -> {
            long next = 0;
            for (Struct struct : structs) {
                if (struct instanceof SkipStruct || struct.clock != next) {
                    break;
                }
                next = struct.end();
            }
            if (next > 0) {
                known.put(client, next);
            }
        });
        ByteWriter out = new ByteWriter();
        out.varUint(known.size());
        known.keySet().stream().sorted(StructStore.HIGHEST_FIRST).forEach(client -> {
            out.varUint(client.id);
            out.varUint(known.getOrDefault(client, 0L));
        });
        return out.toBytes();
    }
}

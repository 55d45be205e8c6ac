package dev.starling.document;

import dev.starling.core.Bytes;
import dev.starling.internal.documents.sync.AuthoredUpdates;
import dev.starling.internal.documents.sync.Digest;
import dev.starling.internal.documents.sync.DocumentAccess;
import dev.starling.internal.documents.sync.DocumentProvider;
import dev.starling.internal.documents.sync.IdRanges;
import dev.starling.internal.documents.sync.PartSource;
import dev.starling.internal.documents.sync.StagedUpdate;
import dev.starling.internal.documents.wire.ByteReader;
import dev.starling.internal.documents.wire.ByteWriter;
import dev.starling.internal.documents.wire.StructReader;
import dev.starling.internal.documents.wire.StructWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Implements {@link DocumentAccess}, which loads this class by its name. */
final class DocumentInternals implements DocumentAccess {
    private static DecodedUpdate read(StructReader in, StructStore store) {
        Map<ClientStructs, List<Struct>> structs = StructCodec.read(in, store);
        DeleteSet deleted = new DeleteSet();
        DeleteSet.read(in, store, deleted::add);
        return new DecodedUpdate(structs, deleted);
    }

    @Override
    public byte[] merge(List<byte[]> updates) {
        return updates.size() == 1 ? updates.getFirst() : merge(updates, StructReader::format1, StructWriter.format1());
    }

    @Override
    public byte[] mergeV2(List<byte[]> updates) {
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

    @Override
    public Optional<List<byte[]>> condense(List<byte[]> updates, Document document, int partBytes, long bytesMax) {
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

    @Override
    public byte[] difference(byte[] update, byte[] stateVector) {
        DecodedUpdate parts = read(StructReader.format1(update), new StructStore(0));
        Map<Long, Long> known = Document.readVector(new ByteReader(stateVector));
        return new DecodedUpdate(UpdateMerger.after(parts.structs(), known), parts.deleted())
                .write(StructWriter.format1());
    }

    @Override
    public int unappliedBytes(byte[] update, Document document) {
        StructReader in = StructReader.format1(update);
        in.in().allow(document.memoryBytesMax());
        Map<Long, Long> known = Document.readVector(new ByteReader(document.stateVector()));
        Map<ClientStructs, List<Struct>> missing = UpdateMerger.after(StructCodec.read(in, new StructStore(0)), known);
        return missing.isEmpty() ? 0 : new DecodedUpdate(missing, new DeleteSet()).write(StructWriter.format1()).length;
    }

    @Override
    public byte[] withoutDeletions(byte[] update) {
        return new DecodedUpdate(StructCodec.read(StructReader.format1(update), new StructStore(0)), new DeleteSet())
                .write(StructWriter.format1());
    }

    @Override
    public boolean isContainedIn(byte[] update, List<byte[]> others) {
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

    @Override
    public Digest digest(Document document) {
        return document.store().digest();
    }

    @Override
    public IdRanges writtenIds(Document document) {
        IdRanges.Builder ranges = new IdRanges.Builder();
        document.store().writers().reversed().forEach(client -> ranges.add(client.id, 0, client.nextClock()));
        return ranges.build();
    }

    @Override
    public IdRanges deletedIds(Document document) {
        return DeleteSet.deletedIn(document.store()).toIdRanges();
    }

    @Override
    public byte[] visibleContent(Document document) {
        StructWriter out = StructWriter.format1();
        for (ClientStructs client : document.store().writers()) {
            for (int i = 0; i < client.size(); i++) {
                if (client.at(i) instanceof Item item) {
                    writeVisible(item, out);
                }
            }
        }
        return out.toBytes();
    }

    private static void writeVisible(Item item, StructWriter out) {
        if (item.left == null && item.key == null) {
            out.string(charactersFrom(item));
        }
        if (!item.isDeleted() && !(item.content instanceof ItemContent.Text)) {
            out.string(Objects.requireNonNullElse(item.key, ""));
            item.content.write(out, 0);
        }
    }

    private static String charactersFrom(Item first) {
        StringBuilder text = new StringBuilder();
        for (Item item = first; item != null; item = item.right) {
            if (!item.isDeleted() && item.content instanceof ItemContent.Text run) {
                text.append(run.chars());
            }
        }
        return text.toString();
    }

    @Override
    public List<byte[]> stateInParts(Document document) {
        return document.stateInParts();
    }

    @Override
    public List<Bytes> heldUpdates(Document document) {
        return document.held().all();
    }

    @Override
    public byte[] integratedDifference(Document document, byte[] stateVector) {
        Map<Long, Long> known = Document.readVector(new ByteReader(stateVector));
        StructWriter out = StructWriter.format1();
        StructCodec.write(out, document.store(), client -> known.getOrDefault(client.id, 0L));
        DeleteSet.deletedIn(document.store()).write(out);
        return out.toBytes();
    }

    @Override
    public boolean followsDeletion(SharedArray list, long index, int distance) {
        if (index >= list.node.length) {
            return false;
        }
        ListSearch.Place place = ListSearch.unit(list.node, index);
        long between = index - place.before();
        for (Item item = place.item().left; item != null && between <= distance; item = item.left) {
            if (item.isDeleted()) {
                return true;
            }
            between += item.length;
        }
        return false;
    }

    @Override
    public PartSource inParts(Document document, IdRanges wanted) {
        return new UpdateParts(document, wanted);
    }

    @Override
    public boolean differenceExceeds(Document document, byte[] stateVector, long bytesMax) {
        return UpdateParts.exceed(document, stateVector, bytesMax);
    }

    @Override
    public byte[] toFormat2(byte[] update) {
        return read(StructReader.format1(update), new StructStore(0)).write(StructWriter.format2());
    }

    @Override
    public byte[] toFormat1(byte[] update) {
        return read(StructReader.format2(update), new StructStore(0)).write(StructWriter.format1());
    }

    @Override
    public byte[] stateVector(byte[] update) {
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

    @Override
    public byte[] snapshot(Document document) {
        return encodeSnapshot(document, /* format2= */ false);
    }

    @Override
    public byte[] snapshotV2(Document document) {
        return encodeSnapshot(document, /* format2= */ true);
    }

    private static byte[] encodeSnapshot(Document document, boolean format2) {
        DeleteSet deleted = DeleteSet.deletedIn(document.store());
        ByteWriter out = new ByteWriter();
        out.varUint(deleted.clients().size());
        for (ClientStructs client : deleted.clients()) {
            DeleteSet.ClockRanges spans = deleted.of(client);
            out.varUint(client.id);
            out.varUint(spans.size());
            long before = 0;
            for (int i = 0; i < spans.size(); i++) {
                long length = spans.until(i) - spans.from(i);
                out.varUint(spans.from(i) - (format2 ? before : 0));
                out.varUint(format2 ? length - 1 : length);
                before = spans.until(i);
            }
        }
        out.raw(document.stateVector());
        return out.toBytes();
    }

    @Override
    public StagedUpdate stage(Document document) {
        return new StagedStructs(document);
    }

    @Override
    public void applyPartially(Document document, byte[] update, @Nullable Object origin) {
        document.applyPartially(update, origin);
    }

    @Override
    public void setProvider(Document document, DocumentProvider provider) {
        document.provider(provider);
    }

    @Override
    public void guardEdits(Document document, Consumer<Runnable> guard) {
        document.guardEdits(guard);
    }

    @Override
    public void useClient(Document document, long client) {
        document.useClient(client);
    }

    @Override
    public AuthoredUpdates replay(Document document, List<AuthoredUpdates.Update> history) {
        return new AuthorQueues(document, history);
    }

    @Override
    public OptionalLong clientOf(SharedMap map, String key) {
        Item item = map.node.entry(LocalValues.string(key));
        return item == null || item.isDeleted() ? OptionalLong.empty() : OptionalLong.of(item.client.id);
    }

    @Override
    public OptionalLong clientOf(SharedType list, long index) {
        return index < 0 || index >= list.node.length
                ? OptionalLong.empty()
                : OptionalLong.of(ListSearch.unit(list.node, index).item().client.id);
    }

    @Override
    public Optional<List<AuthoredUpdates.Update>> byClient(byte[] update, Document document) {
        return ClientParts.of(update, document);
    }

    @Override
    public void redrawClientIdFrom(Document document, LongSupplier ids) {
        document.redrawClientIdFrom(ids);
    }
}

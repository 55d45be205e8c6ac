package dev.starling.document;

import dev.starling.internal.documents.sync.IdRanges;
import dev.starling.internal.documents.sync.PartSource;
import dev.starling.internal.documents.wire.ByteReader;
import dev.starling.internal.documents.wire.StructWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Encodes a document's insertions in parts, in the order of their dependencies. */
final class UpdateParts implements PartSource {
    /** An estimate of the encoded size of a struct without its content. */
    private static final int HEADER_BYTES = 16;

    private static final int MEASURED_PART_BYTES = 1 << 20;

    /** The clocks of one client that have not been encoded yet. */
    private static final class Cursor {
        final ClientStructs client;
        final long until;
        long next;

        Cursor(ClientStructs client, long next, long until) {
            this.client = client;
            this.next = next;
            this.until = Math.min(until, client.nextClock());
        }
    }

    /** A client whose structs must be encoded up to a clock. */
    private record Goal(Cursor cursor, long until) {
        boolean isReached() {
            return cursor.next >= Math.min(until, cursor.until);
        }
    }

    private final Map<ClientStructs, Cursor> cursors = new HashMap<>();
    /** A stack, on which each dependency lies above the goal that needs it. */
    private final Deque<Goal> goals = new ArrayDeque<>();

    UpdateParts(Document document, IdRanges wanted) {
        for (int i = 0; i < wanted.size(); i++) {
            ClientStructs client = document.store().known(wanted.client(i));
            if (client != null) {
                add(new Cursor(client, wanted.from(i), wanted.until(i)));
            }
        }
    }

    UpdateParts(Document document, Map<Long, Long> known) {
        for (ClientStructs client : document.store().writers()) {
            add(new Cursor(client, known.getOrDefault(client.id, 0L), client.nextClock()));
        }
    }

    /** Encodes the structs that a transaction has added. */
    UpdateParts(Transaction transaction) {
        for (Transaction.ClockAdvance growth : transaction.grown()) {
            add(new Cursor(growth.client, growth.before, growth.client.after(transaction)));
        }
    }

    private void add(Cursor cursor) {
        if (cursors.putIfAbsent(cursor.client, cursor) == null) {
            goals.push(new Goal(cursor, cursor.until));
        }
    }

    static boolean exceed(Document document, byte[] stateVector, long bytesMax) {
        UpdateParts parts = new UpdateParts(document, Document.readVector(new ByteReader(stateVector)));
        long bytes = 0;
        while (bytes <= bytesMax && parts.hasNext()) {
            bytes += parts.next(MEASURED_PART_BYTES).length;
        }
        return bytes > bytesMax;
    }

    @Override
    public boolean hasNext() {
        while (!goals.isEmpty() && goals.getFirst().isReached()) {
            goals.pop();
        }
        return !goals.isEmpty();
    }

    @Override
    public byte[] next(int bytesMax) {
        return new DecodedUpdate(nextStructs(bytesMax), new DeleteSet()).write(StructWriter.format1());
    }

    /** Like {@link #next}, without encoding the part. */
    Map<ClientStructs, List<Struct>> nextStructs(int bytesMax) {
        Map<ClientStructs, List<Struct>> part = new HashMap<>();
        long left = bytesMax;
        while (left > 0 && hasNext()) {
            Cursor cursor = goals.getFirst().cursor;
            Struct struct = cursor.client.at(cursor.client.find(cursor.next));
            Goal dependency = unmetDependency(struct);
            if (dependency != null) {
                goals.push(dependency);
                continue;
            }
            Struct slice = slice(struct, cursor.next - struct.clock, left);
            part.computeIfAbsent(cursor.client, any -> new ArrayList<>()).add(slice);
            cursor.next = slice.end();
            left -= HEADER_BYTES + (slice instanceof Item item ? item.weight() - Struct.WEIGHT : 0);
        }
        return part;
    }

    private @Nullable Goal unmetDependency(Struct struct) {
        // Integrated structs have no cyclic dependencies, so a client is on the stack at most twice. The bound guards
        // against false origins.
        if (struct instanceof Item item && goals.size() <= 2 * cursors.size()) {
            for (StructId id : item.dependencies()) {
                Cursor cursor = id.client() == item.client ? null : cursors.get(id.client());
                if (cursor != null && cursor.next <= id.clock() && id.clock() < cursor.until) {
                    return new Goal(cursor, id.clock() + 1);
                }
            }
        }
        return null;
    }

    private static Struct slice(Struct struct, long offset, long bytesMax) {
        if (struct instanceof Item item && item.isDeleted()) {
            return item.slice(offset, ItemContent.Deleted.of(item.length - offset));
        }
        // Each item with a key replaces the previous one, so the parts of such an item would delete each other.
        if (struct instanceof Item item && item.content instanceof ArrayContent run && item.key == null) {
            int units = run.unitsWithin((int) offset, bytesMax);
            return item.slice(offset, run.part(run.from + (int) offset, units));
        }
        return offset == 0 ? struct : struct.without(offset);
    }
}

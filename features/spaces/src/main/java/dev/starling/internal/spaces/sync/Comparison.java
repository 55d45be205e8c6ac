package dev.starling.internal.spaces.sync;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.documents.wire.ByteReader;
import dev.starling.internal.documents.wire.ByteWriter;
import dev.starling.internal.spaces.acts.Position;
import dev.starling.internal.spaces.acts.Wire;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Finds the items in which two replicas differ, by range-based set reconciliation (Meyer, arXiv:2212.13567) on prefixes of their ids. The sides
 * take turns until each has sent an empty message. An item may change meanwhile, if its owner then sends it anyway.
 */
final class Comparison {
    /** What a replica reports for an item that it lacks. */
    static final Position ABSENT = new Position(0, Bytes.wrap(new byte[Wire.ID_BYTES]));

    private static final int FINGERPRINT = 0;
    private static final int ITEMS = 1;
    private static final int DIFFERENCES = 2;

    private static final int DIGIT_BITS = 4;
    private static final int DEPTH_MAX = 12;
    private static final int LISTED_MAX = 16;
    private static final int FINGERPRINT_BYTES = 16;
    private static final int MESSAGE_BYTES = 256 << 10;
    /** This suffices for a million items that all differ. */
    private static final int BACKLOG_MAX = 1 << 20;

    /** The ids that begin with {@code depth} hexadecimal digits. */
    private record Range(int depth, long prefix) {
        static final Range ALL = new Range(0, 0);

        SortedMap<Bytes, Position> of(NavigableMap<Bytes, Position> items) {
            if (depth == 0) {
                return items;
            }
            boolean last = prefix + 1 == 1L << (depth * DIGIT_BITS);
            return last ? items.tailMap(bound(prefix)) : items.subMap(bound(prefix), bound(prefix + 1));
        }

        private Bytes bound(long digits) {
            return Bytes.wrap(ByteBuffer.allocate(Long.BYTES)
                    .putLong(digits << (Long.SIZE - depth * DIGIT_BITS))
                    .array());
        }
    }

    private final NavigableMap<Bytes, Position> items;
    private final BiConsumer<Bytes, Position> differs;
    private final Deque<Bytes> backlog = new ArrayDeque<>();
    private long visited;
    private boolean ownTurn;
    private boolean sentEmpty;
    private boolean receivedEmpty;

    /**
     * @param items a view of this replica's acts and feeds
     * @param differs receives each own item that the other replica has in another state, with that state
     */
    Comparison(NavigableMap<Bytes, Position> items, BiConsumer<Bytes, Position> differs, boolean begins) {
        this.items = items;
        this.differs = differs;
        ownTurn = begins;
        if (begins) {
            describe(Range.ALL);
        }
    }

    boolean isDone() {
        return sentEmpty && receivedEmpty;
    }

    boolean isOwnTurn() {
        return ownTurn && !isDone();
    }

    void write(ByteWriter out) {
        sentEmpty = backlog.isEmpty();
        ownTurn = false;
        while (!backlog.isEmpty() && out.size() < MESSAGE_BYTES) {
            out.raw(backlog.remove().backingArray());
        }
    }

    /** @throws IllegalArgumentException if the message is malformed or out of turn */
    void read(ByteReader in) {
        Wire.require(!ownTurn && !isDone(), "a comparison is out of turn");
        receivedEmpty = !in.hasMore();
        ownTurn = true;
        while (in.hasMore()) {
            Wire.require(backlog.size() < BACKLOG_MAX, "a comparison does not end");
            switch (in.u8()) {
                case FINGERPRINT -> onFingerprint(readRange(in), Wire.bytes(in));
                case ITEMS -> onItems(readRange(in), readItems(in));
                case DIFFERENCES -> readItems(in).forEach(this::onDifference);
                default -> throw new IllegalArgumentException("a comparison has an unknown entry");
            }
        }
    }

    /** Returns the own items in a range that the other side has named. An honest side names each item about twice at each depth. */
    private SortedMap<Bytes, Position> visit(Range range) {
        SortedMap<Bytes, Position> own = range.of(items);
        visited += own.size();
        Wire.require(visited <= 2L * (DEPTH_MAX + 1) * items.size(), "a comparison repeats itself");
        return own;
    }

    private void onFingerprint(Range range, Bytes theirs) {
        SortedMap<Bytes, Position> own = visit(range);
        if (fingerprint(own).equals(theirs)) {
            return;
        }
        if (range.depth() == DEPTH_MAX || own.size() <= LISTED_MAX) {
            list(range, own);
            return;
        }
        for (int digit = 0; digit < 1 << DIGIT_BITS; digit++) {
            describe(new Range(range.depth() + 1, range.prefix() << DIGIT_BITS | digit));
        }
    }

    private void onItems(Range range, Map<Bytes, Position> theirs) {
        visit(range).forEach((id, own) -> onDifference(id, theirs.getOrDefault(id, ABSENT)));
        Map<Bytes, Position> differences = new TreeMap<>();
        theirs.forEach((id, position) -> {
            Position own = items.getOrDefault(id, ABSENT);
            if (!own.equals(position)) {
                differences.put(id, own);
            }
        });
        if (!differences.isEmpty()) {
            backlog.add(Wire.encode(out -> {
                out.u8(DIFFERENCES);
                writeItems(out, differences);
            }));
        }
    }

    private void onDifference(Bytes id, Position theirs) {
        if (!items.getOrDefault(id, theirs).equals(theirs)) {
            differs.accept(id, theirs);
        }
    }

    private void describe(Range range) {
        backlog.add(Wire.encode(out -> {
            writeRange(out, FINGERPRINT, range);
            Wire.write(out, fingerprint(range.of(items)));
        }));
    }

    private void list(Range range, Map<Bytes, Position> own) {
        backlog.add(Wire.encode(out -> {
            writeRange(out, ITEMS, range);
            writeItems(out, own);
        }));
    }

    /** An item's hash determines its id and its length. */
    private static Bytes fingerprint(SortedMap<Bytes, Position> some) {
        Hashes.Running hasher = new Hashes.Running();
        some.values().forEach(position -> hasher.update(position.hash().backingArray(), 0, Wire.ID_BYTES));
        return hasher.digest().slice(0, FINGERPRINT_BYTES);
    }

    private static void writeRange(ByteWriter out, int kind, Range range) {
        out.u8(kind);
        out.u8(range.depth());
        out.varUint(range.prefix());
    }

    private static Range readRange(ByteReader in) {
        Range range = new Range(in.u8(), in.varUint());
        Wire.require(
                range.depth() <= DEPTH_MAX && range.prefix() < 1L << (range.depth() * DIGIT_BITS),
                "a range is invalid");
        return range;
    }

    private static void writeItems(ByteWriter out, Map<Bytes, Position> some) {
        Wire.writeMap(out, some, position -> Wire.write(out, position));
    }

    private static Map<Bytes, Position> readItems(ByteReader in) {
        return Wire.map(in, () -> Wire.position(in));
    }
}

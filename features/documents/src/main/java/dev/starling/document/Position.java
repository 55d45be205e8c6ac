package dev.starling.document;

import dev.starling.internal.documents.wire.ByteReader;
import dev.starling.internal.documents.wire.ByteWriter;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A relative position in a text or a list, which keeps its place while other clients edit. Use it for cursors and
 * comments. It refers to the adjacent unit, or to an end of the type. Instances are immutable.
 */
public final class Position {
    private static final int UNIT = 0;
    private static final int ROOT = 1;
    private static final int TYPE = 2;

    /**
     * Whether {@code client} and {@code clock} identify the adjacent unit. Otherwise the position is at an end of the
     * type.
     */
    private final boolean atUnit;

    private final long client;
    private final long clock;
    private final @Nullable String root;
    private final long side;

    private Position(boolean atUnit, long client, long clock, @Nullable String root, long side) {
        this.atUnit = atUnit;
        this.client = client;
        this.clock = clock;
        this.root = root;
        this.side = side;
    }

    /**
     * Returns the position at an index of a type.
     *
     * @param type a text or a list that is part of a document
     * @param index the current index
     * @param left whether the position sticks to the unit on its left instead of the one on its right
     * @throws IndexOutOfBoundsException if the index is negative
     */
    public static Position at(SharedType type, int index, boolean left) {
        if (index < 0) {
            throw new IndexOutOfBoundsException("the index of a position must be zero or positive, not " + index);
        }
        TypeNode node = type.node;
        long side = left ? -1 : 0;
        if (left ? index > 0 && node.length > 0 : index < node.length) {
            long unit = Math.min(left ? index - 1 : index, node.length - 1);
            ListSearch.Place place = ListSearch.unit(node, unit);
            return new Position(true, place.item().client.id, place.item().clock + unit - place.before(), null, side);
        }
        Item holder = node.holder();
        return holder == null
                ? new Position(false, 0, 0, node.name, side)
                : new Position(false, holder.client.id, holder.clock, null, side);
    }

    /** Encodes the position as a relative position of Yjs. */
    public byte[] toBytes() {
        ByteWriter out = new ByteWriter(16);
        out.u8(atUnit ? UNIT : root == null ? TYPE : ROOT);
        if (root != null) {
            out.string(root);
        } else {
            out.varUint(client);
            out.varUint(clock);
        }
        out.varInt(side);
        return out.toBytes();
    }

    /**
     * Decodes a relative position of Yjs.
     *
     * @throws MalformedUpdate if the bytes are not a valid position
     */
    public static Position of(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        int kind = in.u8();
        if (kind > TYPE) {
            throw new MalformedUpdate("a position of the unknown kind " + kind);
        }
        String root = kind == ROOT ? in.string() : null;
        long client = root == null ? in.varUint() : 0;
        long clock = root == null ? in.varUint() : 0;
        long side = in.hasMore() ? in.varInt() : 0;
        return new Position(kind == UNIT, client, clock, root, side == ByteReader.NEGATIVE_ZERO ? 0 : side);
    }

    /** An absolute position: a type and a current index in it. */
    public record Location(SharedType type, int index) {}

    /**
     * Resolves the position in a document. The result is empty if its content has not arrived yet or was
     * garbage-collected.
     */
    public Optional<Location> resolve(Document document) {
        if (root != null) {
            return Optional.of(end(document.root(root)));
        }
        ClientStructs of = document.store().known(client);
        if (of == null || of.nextClock() <= clock) {
            return Optional.empty();
        }
        StructStore.Found found = document.store().followRedone(of, clock);
        if (!(found.struct() instanceof Item item)) {
            return Optional.empty();
        }
        if (!atUnit) {
            return item.content instanceof ItemContent.Nested nested ? Optional.of(end(nested.type)) : Optional.empty();
        }
        TypeNode type = item.parentType();
        long index = 0;
        if (!type.isDeleted()) {
            index = ListSearch.unitsBefore(item) + (item.isVisible() ? found.unit() + (side < 0 ? 1 : 0) : 0);
        }
        return Optional.of(new Location(type.view(), (int) index));
    }

    private Location end(TypeNode type) {
        return new Location(type.view(), side < 0 ? 0 : (int) type.length);
    }

    /** Returns whether the position sticks to the unit on its left. */
    public boolean sticksToLeft() {
        return side < 0;
    }
}

package dev.starling.document;

import dev.starling.document.wire.ByteReader;
import dev.starling.document.wire.ByteWriter;
import dev.starling.document.wire.MalformedUpdate;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A place in a text or a list that stays with what is there while others write: where a cursor is, where a comment belongs. It is the unit
 * beside it, or the end of the type.
 */
public final class Position {
    private static final int UNIT = 0;
    private static final int ROOT = 1;
    private static final int TYPE = 2;

    /** The unit beside it: whose, and which; otherwise an end of the type. */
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
     * A place in a type.
     *
     * @param left whether it stays with the unit to its left, and not with the one to its right
     */
    public static Position at(SharedType type, int index, boolean left) {
        Node node = type.node;
        long side = left ? -1 : 0;
        if (left ? index > 0 && node.length > 0 : index < node.length) {
            long unit = Math.min(left ? index - 1 : index, node.length - 1);
            Places.Place place = node.unit(unit);
            return new Position(true, place.item().client.id, place.item().clock + unit - place.before(), null, side);
        }
        return switch (node.identity()) {
            case Parent.Root(String name) -> new Position(false, 0, 0, name, side);
            case Id(Replica holder, long at) -> new Position(false, holder.id, at, null, side);
            case Node node2 -> throw new IllegalStateException("no identity");
        };
    }

    /** As Yjs writes relative positions. */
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

    /** @throws MalformedUpdate when it is none */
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

    /** A place as it is now. */
    public record Place(SharedType type, int index) {}

    /** Where it is now; empty where what it belongs to has not come yet, or nothing is left of it. */
    public Optional<Place> in(Document document) {
        if (root != null) {
            return Optional.of(end(document.root(root)));
        }
        Replica of = document.store().known(client);
        if (of == null || of.next() <= clock) {
            return Optional.empty();
        }
        Store.Found found = document.store().followed(of, clock);
        if (!(found.struct() instanceof Item item)) {
            return Optional.empty();
        }
        if (!atUnit) {
            return item.content instanceof Content.Nested nested ? Optional.of(end(nested.type)) : Optional.empty();
        }
        Node type = item.home();
        long index = 0;
        if (!type.isDeleted()) {
            index = item.isThere() ? found.unit() + (side < 0 ? 1 : 0) : 0;
            for (Item before = item.left; before != null; before = before.left) {
                index += before.isThere() ? before.length : 0;
            }
        }
        return Optional.of(new Place(type.view(), (int) index));
    }

    private Place end(Node type) {
        return new Place(type.view(), side < 0 ? 0 : (int) type.length);
    }

    /** Whether it stays with what is to its left. */
    public boolean isLeft() {
        return side < 0;
    }
}

package dev.starling.document;

import dev.starling.internal.documents.wire.StructWriter;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A run of inserted content in a doubly linked list. It records the units between which it was inserted, from which
 * every replica derives the same position. The algorithm is YATA; see docs/protocol/documents.md, section 3.
 */
final class Item extends Struct {
    private static final int REFS = 0x1f;
    private static final int ENTRY_WEIGHT = 80;
    static final int HAS_ORIGIN = 0x80;
    static final int HAS_RIGHT_ORIGIN = 0x40;
    static final int HAS_KEY = 0x20;

    @Nullable
    Item left;

    @Nullable
    Item right;

    /** The client and clock of the left origin: the unit to the left at the time of insertion. */
    private @Nullable ClientStructs originClient;

    private long originClock;
    /** The client and clock of the right origin: the unit to the right at the time of insertion. */
    private @Nullable ClientStructs rightClient;

    private long rightClock;
    private @Nullable ItemParent parent;

    /** The key, if this item is a map entry or an attribute. */
    @Nullable
    String key;

    ItemContent content;
    private boolean deleted;
    /** Whether garbage collection must keep the content, because an undo may restore it. */
    boolean keep;
    /** Whether a search marker of the parent type points to this item. */
    boolean marked;
    /** Whether an undo has restored this item. The store holds the replacement's id, because few items have one. */
    private boolean redone;

    /** Creates an item as it is decoded from an update. */
    Item(
            ClientStructs client,
            long clock,
            @Nullable StructId origin,
            @Nullable StructId rightOrigin,
            @Nullable ItemParent parent,
            @Nullable String key,
            ItemContent content) {
        super(client, clock, content.length());
        if (origin != null) {
            originClient = origin.client();
            originClock = origin.clock();
        }
        if (rightOrigin != null) {
            rightClient = rightOrigin.client();
            rightClock = rightOrigin.clock();
        }
        this.parent = parent;
        this.key = key;
        this.content = content;
    }

    /** Creates a local item between two neighbours. */
    Item(
            Transaction by,
            @Nullable Item left,
            @Nullable Item right,
            TypeNode parent,
            @Nullable String key,
            ItemContent of) {
        this(
                by.document().own(),
                by.document().own().nextClock(),
                left == null ? null : left.last(),
                right == null ? null : right.first(),
                parent,
                key,
                of);
        this.left = left;
        this.right = right;
    }

    StructId first() {
        return new StructId(client, clock);
    }

    StructId last() {
        return new StructId(client, end() - 1);
    }

    @Nullable
    StructId rightOrigin() {
        return rightClient == null ? null : new StructId(rightClient, rightClock);
    }

    /** Returns the parent type. The item must be integrated. */
    TypeNode parentType() {
        if (parent instanceof TypeNode type) {
            return type;
        }
        throw new IllegalStateException("this item is not part of a document");
    }

    private StructStore store() {
        return Objects.requireNonNull(parentType().document()).store();
    }

    boolean isRedone() {
        return redone;
    }

    StructId redone() {
        return Objects.requireNonNull(store().redone().get(this));
    }

    void redoneBy(StructId again) {
        redone = true;
        store().redone().put(this, again);
    }

    /** Forgets the restored copy, which a failed transaction has removed. The caller removes the store's entry. */
    void forgetRedone() {
        redone = false;
    }

    @Override
    long ownWeight() {
        return key == null ? WEIGHT : WEIGHT + ENTRY_WEIGHT + 2L * key.length();
    }

    @Override
    long weight() {
        return ownWeight()
                + content.weight()
                + (parent instanceof ItemParent.Root(String name) ? 2L * name.length() : 0);
    }

    @Override
    boolean isDeleted() {
        return deleted;
    }

    void markDeleted() {
        deleted = true;
    }

    /** Returns whether the item is visible to readers. */
    boolean isVisible() {
        return !deleted && content.isCountable();
    }

    /** Returns a client whose missing structs this item depends on, or null if there is none. */
    @Nullable
    ClientStructs missingDependency() {
        if (lacks(originClient, originClock)) {
            return originClient;
        }
        if (lacks(rightClient, rightClock)) {
            return rightClient;
        }
        return parent instanceof StructId(ClientStructs holder, long at) && lacks(holder, at) ? holder : null;
    }

    /** Returns an origin or a parent that lies beyond its client's end, or null. The item must not be integrated. */
    @Nullable
    StructId dependencyBeyond(ToLongFunction<ClientStructs> endOf) {
        if (originClient != null && originClient != client && originClock >= endOf.applyAsLong(originClient)) {
            return new StructId(originClient, originClock);
        }
        if (rightClient != null && rightClient != client && rightClock >= endOf.applyAsLong(rightClient)) {
            return new StructId(rightClient, rightClock);
        }
        return parent instanceof StructId holder && holder.clock() >= endOf.applyAsLong(holder.client())
                ? holder
                : null;
    }

    /** Returns the ids of the origins and the parent that an update names for this item. The item must be integrated. */
    List<StructId> dependencies() {
        List<StructId> ids = namedIds();
        if (ids.isEmpty() && parentType().identity() instanceof StructId holder) {
            ids.add(holder);
        }
        return ids;
    }

    /** Like {@link #dependencies}, for an item that is not integrated. */
    List<StructId> namedIds() {
        List<StructId> ids = origins();
        if (parent instanceof StructId holder) {
            ids.add(holder);
        }
        return ids;
    }

    /** Returns the ids of the units that were beside this item when it was inserted. */
    List<StructId> origins() {
        List<StructId> ids = new ArrayList<>(2);
        if (originClient != null) {
            ids.add(new StructId(originClient, originClock));
        }
        if (rightClient != null) {
            ids.add(new StructId(rightClient, rightClock));
        }
        return ids;
    }

    /** Returns an item that is only for encoding, with content that starts {@code offset} units into this item. */
    Item slice(long offset, ItemContent part) {
        StructId origin = originClient == null ? null : new StructId(originClient, originClock);
        return new Item(
                client,
                clock + offset,
                offset > 0 ? new StructId(client, clock + offset - 1) : origin,
                rightOrigin(),
                parent,
                key,
                part);
    }

    private boolean lacks(@Nullable ClientStructs of, long at) {
        return of != null && of != client && at >= of.nextClock();
    }

    @Override
    void integrate(Transaction transaction, long known) {
        StructStore store = transaction.document().store();
        if (known > 0) {
            clock += known;
            length -= known;
            content = content.split(known);
            replaceSplitSurrogates();
            originClient = client;
            originClock = clock - 1;
            // The rest continues the known part, so the parent in the update is ignored.
            parent = null;
        }
        Struct leftStruct = originClient == null ? null : store.endingAt(originClient, originClock, transaction);
        Struct rightStruct = rightClient == null ? null : store.beginningAt(rightClient, rightClock, transaction);
        TypeNode type = leftStruct instanceof GcStruct || rightStruct instanceof GcStruct
                ? null
                : parent(store, leftStruct, rightStruct, transaction);
        if (type != null && content instanceof ItemContent.Nested && !type.hasRoomForTypes()) {
            if (transaction.isLocal()) {
                throw new IllegalArgumentException(
                        "shared types can be nested at most " + TypeNode.DEPTH_MAX + " levels deep");
            }
            type = null;
        }
        if (type == null) {
            // The parent is garbage-collected, or the item is nested too deeply.
            new GcStruct(client, clock, length).integrate(transaction, 0);
            return;
        }
        parent = type;
        left = (Item) leftStruct;
        right = (Item) rightStruct;
        place(transaction, type);
    }

    private @Nullable TypeNode parent(
            StructStore store, @Nullable Struct leftStruct, @Nullable Struct rightStruct, Transaction transaction) {
        // A pattern switch would be slower here, because a new process must first generate its code while it loads a
        // document.
        if (parent instanceof TypeNode type) {
            return type;
        }
        if (parent instanceof ItemParent.Root root) {
            return transaction.document().root(root.name());
        }
        if (parent instanceof StructId holder) {
            return store.at(holder.client(), holder.clock()) instanceof Item item
                            && item.content instanceof ItemContent.Nested nested
                    ? nested.type
                    : null;
        }
        if ((leftStruct == null ? rightStruct : leftStruct) instanceof Item neighbour) {
            key = neighbour.key;
            return neighbour.parentType();
        }
        return null;
    }

    /**
     * Links the item between its neighbours, and resolves conflicts with concurrent insertions at the same position.
     */
    void place(Transaction transaction, TypeNode type) {
        Item first = left == null ? first(type) : left.right;
        if (first != right && first != null) {
            left = resolveConflicts(first);
        }
        if (left != null) {
            right = left.right;
            left.right = this;
        } else if (key == null) {
            right = type.first;
            type.first = this;
        } else {
            right = first(type);
        }
        if (key != null && (left != null || right != null)) {
            // All items of one key share a single string instance.
            key = Objects.requireNonNull(left == null ? right : left).key;
        }
        if (right != null) {
            right.left = this;
        } else if (key != null) {
            type.entries().put(key, this);
            if (left != null) {
                left.delete(transaction);
            }
        }
        if (key == null && isVisible()) {
            type.length += length;
            if (!transaction.isLocal()) {
                type.movedRemotely(this, length);
            }
        }
        transaction.append(this);
        content.onIntegrated(transaction, this);
        transaction.changed(type, key);
        if (type.isDeleted() || (key != null && right != null)) {
            delete(transaction);
        }
    }

    /** Returns the first item of the type, or the oldest item of this item's key. */
    private @Nullable Item first(TypeNode type) {
        return key == null ? type.first : type.oldest(key);
    }

    /**
     * Returns the concurrent item after which this one belongs. Items with the same left origin are ordered by client
     * id, and an item stays with the item after which it was inserted.
     */
    private @Nullable Item resolveConflicts(Item first) {
        Item place = left;
        // Sequence numbers stand for YATA's two sets: every scanned item has one, and those above placeNumber are the
        // conflicting items. The map is built only when origins differ.
        IdentityHashMap<Struct, Integer> passed = null;
        Item unnumbered = first;
        int placeNumber = -1;
        int number = 0;
        for (Item other = first; other != null && other != right; other = other.right, number++) {
            boolean before;
            if (other.originClient == originClient && (originClient == null || other.originClock == originClock)) {
                before = other.client.id < client.id;
                if (!before
                        && other.rightClient == rightClient
                        && (rightClient == null || other.rightClock == rightClock)) {
                    break;
                }
            } else if (other.originClient == null) {
                break;
            } else {
                passed = passed == null ? new IdentityHashMap<>() : passed;
                for (; unnumbered != other; unnumbered = Objects.requireNonNull(unnumbered.right)) {
                    passed.put(unnumbered, passed.size());
                }
                Integer origin = passed.get(other.originClient.at(other.originClient.find(other.originClock)));
                if (origin == null) {
                    break;
                }
                before = origin <= placeNumber;
            }
            if (before) {
                place = other;
                placeNumber = number;
            }
        }
        return place;
    }

    void delete(Transaction transaction) {
        if (deleted) {
            return;
        }
        TypeNode type = parentType();
        if (key == null && content.isCountable()) {
            type.length -= length;
            if (!transaction.isLocal()) {
                type.movedRemotely(this, -length);
            }
        }
        deleted = true;
        transaction.deleted(this);
        transaction.changed(type, key);
        content.onDeleted(transaction);
    }

    /** Reverts {@link #delete} within its transaction. The items of a nested type are restored separately. */
    void undelete() {
        deleted = false;
        if (key == null && content.isCountable()) {
            parentType().length += length;
        }
        parentType().clearMarkers();
    }

    /** Reverts {@link #place} within its transaction. */
    void unlink() {
        TypeNode type = parentType();
        type.clearMarkers();
        if (left != null) {
            left.right = right;
        } else if (key == null) {
            type.first = right;
        }
        if (right != null) {
            right.left = left;
        } else if (key != null && left != null) {
            type.entries().put(key, left);
        } else if (key != null) {
            type.entries().remove(key);
        }
        if (key == null && isVisible()) {
            type.length -= length;
        }
        type.forgetOldest();
    }

    /** Splits the item, and returns the part from {@code at} onwards. The caller must add that part to the store. */
    Item split(Transaction transaction, long at) {
        Item rest = new Item(
                client,
                clock + at,
                new StructId(client, clock + at - 1),
                rightOrigin(),
                parent,
                key,
                content.split(at));
        length = at;
        rest.left = this;
        rest.right = right;
        rest.deleted = deleted;
        rest.keep = keep;
        if (redone) {
            rest.redoneBy(new StructId(redone().client(), redone().clock() + at));
        }
        transaction.document().store().addWeight(rest.ownWeight());
        right = rest;
        if (rest.right != null) {
            rest.right.left = rest;
        } else if (key != null) {
            parentType().entries().put(key, rest);
        }
        transaction.split(rest);
        return rest;
    }

    /** Returns whether the next item was split from this one, or could have been inserted together with it. */
    private boolean continues(Item next) {
        return right == next
                && next.originClient == client
                && next.originClock == end() - 1
                && next.client == client
                && next.clock == end()
                && next.rightClient == rightClient
                && (rightClient == null || next.rightClock == rightClock)
                && !redone
                && !next.redone;
    }

    private void replaceSplitSurrogates() {
        if (content instanceof ItemContent.Text text) {
            text.replaceSplitSurrogates();
        }
    }

    /** Repairs a surrogate pair that a split has separated, if the two parts cannot be merged again. */
    void repairSplit() {
        int index = client.find(clock);
        if (index > 0
                && client.at(index) == this
                && client.at(index - 1) instanceof Item before
                && (before.isDeleted() != isDeleted() || !before.continues(this))) {
            before.replaceSplitSurrogates();
            replaceSplitSurrogates();
        }
    }

    @Override
    boolean isContinuedBy(Struct next) {
        return next instanceof Item item
                && continues(item)
                && deleted == item.deleted
                && content.isMergeable()
                && content.ref() == item.content.ref();
    }

    @Override
    void merge(Struct next) {
        Item item = (Item) next;
        content = content.mutable();
        content.merge(item.content);
        if (item.marked) {
            parentType().merged(this, item);
        }
        if (item.keep) {
            keep = true;
        }
        right = item.right;
        if (right != null) {
            right.left = this;
        } else if (key != null && parentType().entry(key) == item) {
            parentType().entries().put(key, this);
        }
        length += item.length;
    }

    /** Garbage-collects the content. */
    void collect(boolean withItsType) {
        content.collect();
        store().addWeight(withItsType ? WEIGHT - weight() : -content.weight());
        if (withItsType) {
            client.replace(client.find(clock), new GcStruct(client, clock, length));
        } else {
            content = new ItemContent.Deleted(length);
        }
    }

    @Override
    void write(StructWriter out, long from) {
        ClientStructs before = from > 0 ? client : originClient;
        int info = (content.ref() & REFS)
                | (before == null ? 0 : HAS_ORIGIN)
                | (rightClient == null ? 0 : HAS_RIGHT_ORIGIN)
                | (key == null ? 0 : HAS_KEY);
        out.info(info);
        if (before != null) {
            out.left(before.id, from > 0 ? clock + from - 1 : originClock);
        }
        if (rightClient != null) {
            out.right(rightClient.id, rightClock);
        }
        if (before == null && rightClient == null) {
            writeParent(out);
            if (key != null) {
                out.string(key);
            }
        }
        content.write(out, from);
    }

    private void writeParent(StructWriter out) {
        ItemParent holder = parent instanceof TypeNode type ? type.identity() : parent;
        switch (holder) {
            case ItemParent.Root(String name) -> {
                out.root(true);
                out.string(name);
            }
            case StructId(ClientStructs of, long at) -> {
                out.root(false);
                out.left(of.id, at);
            }
            case TypeNode unresolved ->
                throw new IllegalStateException("a nested shared type has no id, because it is not part of a document");
            case null -> throw new IllegalStateException("a document item has no parent type");
        }
    }

    @Override
    Item without(long first) {
        ItemContent rest = content.copy().split(first);
        return new Item(
                client, clock + first, new StructId(client, clock + first - 1), rightOrigin(), parent, key, rest);
    }
}

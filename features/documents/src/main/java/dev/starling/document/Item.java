package dev.starling.document;

import dev.starling.internal.documents.wire.StructWriter;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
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
    /** Once the item is integrated, this is its type, or its leaf if the type has a tree. */
    private @Nullable ItemParent parent;

    /** The key, if this item is a map entry or an attribute. */
    @Nullable
    String key;

    ItemContent content;
    private boolean deleted;
    /** Whether garbage collection must keep the content, because an undo may restore it. */
    boolean keep;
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
        if (container() instanceof TypeNode type) {
            return type;
        }
        throw new IllegalStateException("this item is not part of a document");
    }

    /** Returns the parent without regard to a tree. */
    private @Nullable ItemParent container() {
        return parent instanceof TreeNode leaf ? leaf.type : parent;
    }

    /** Returns the leaf that holds this item. Its type must have a tree. */
    TreeNode leaf() {
        return (TreeNode) Objects.requireNonNull(parent);
    }

    void moveTo(ItemParent leafOrType) {
        parent = leafOrType;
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

    /** Reverses the state of an integrated item. A rollback restores the items of a nested type separately. */
    void toggleDeleted() {
        deleted = !deleted;
        parentType().toggled(this);
    }

    /** Returns whether the item is visible to readers. */
    boolean isVisible() {
        return !deleted && content.isCountable();
    }

    /** Returns the number of visible units. */
    int units() {
        return isVisible() ? (int) length : 0;
    }

    /** Returns whether the item is a formatting marker that is not deleted. */
    boolean isMarker() {
        return !deleted && content instanceof ItemContent.Format;
    }

    /** Returns an origin or a parent that the document lacks, or null. The item must not be integrated. */
    @Nullable
    StructId missingDependency() {
        if (originClient != null && lacks(originClient, originClock)) {
            return new StructId(originClient, originClock);
        }
        if (rightClient != null && lacks(rightClient, rightClock)) {
            return new StructId(rightClient, rightClock);
        }
        return parent instanceof StructId holder && lacks(holder.client(), holder.clock()) ? holder : null;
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
                container(),
                key,
                part);
    }

    private boolean lacks(ClientStructs of, long at) {
        return of != client && at >= of.nextClock();
    }

    @Override
    void integrate(Transaction transaction, long known) {
        StructStore store = transaction.document().store();
        if (known > 0) {
            clock += known;
            length -= known;
            content = content.mutable().split(known);
            replaceSplitSurrogates();
            originClient = client;
            originClock = clock - 1;
        }
        Struct leftStruct = originClient == null ? null : store.endingAt(originClient, originClock, transaction);
        Struct rightStruct = rightClient == null ? null : store.beginningAt(rightClient, rightClock, transaction);
        TypeNode type = leftStruct instanceof GcStruct || rightStruct instanceof GcStruct
                ? null
                : parent(store, leftStruct, rightStruct, transaction);
        if (type == null || isTooDeepFor(type)) {
            // The parent is garbage-collected, or the item is nested too deeply.
            new GcStruct(client, clock, length).integrate(transaction, 0);
            return;
        }
        parent = type;
        left = (Item) leftStruct;
        right = (Item) rightStruct;
        place(transaction, type);
    }

    /** Integrates a local item, whose neighbours need not be found by their ids. */
    void insert(Transaction transaction) {
        TypeNode type = parentType();
        if (isTooDeepFor(type)) {
            throw new IllegalArgumentException(
                    "shared types can be nested at most " + TypeNode.DEPTH_MAX + " levels deep");
        }
        place(transaction, type);
    }

    private boolean isTooDeepFor(TypeNode type) {
        return content instanceof ItemContent.Nested && !type.hasRoomForTypes();
    }

    private @Nullable TypeNode parent(
            StructStore store, @Nullable Struct leftStruct, @Nullable Struct rightStruct, Transaction transaction) {
        // A pattern switch would be slower here, because a new process must first generate its code while it loads a
        // document.
        if (parent instanceof TypeNode type) {
            return type;
        }
        // The rest of a partly known item has an origin and may also name a parent, which is then ignored.
        if ((leftStruct == null ? rightStruct : leftStruct) instanceof Item neighbour) {
            key = neighbour.key;
            return neighbour.parentType();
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
        return null;
    }

    /**
     * Links the item between its neighbours, and resolves conflicts with concurrent insertions at the same position.
     */
    private void place(Transaction transaction, TypeNode type) {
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
            type.entry(key, this);
            if (left != null) {
                left.delete(transaction);
            }
        }
        if (key == null) {
            type.linked(this);
        }
        transaction.append(this);
        content.onIntegrated(transaction, this);
        transaction.changed(this);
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
        toggleDeleted();
        transaction.deleted(this);
        transaction.changed(this);
        content.onDeleted(transaction);
    }

    /** Reverts {@link #place} within its transaction. */
    void unlink() {
        TypeNode type = parentType();
        if (left != null) {
            left.right = right;
        } else if (key == null) {
            type.first = right;
        }
        if (right != null) {
            right.left = left;
        } else if (key != null) {
            type.entry(key, left);
        }
        if (key == null) {
            type.unlinked(this);
        }
        type.forgetOldest();
    }

    /** Splits the item, and returns the part from {@code at} onwards. The caller must add that part to the store. */
    Item split(Transaction transaction, long at) {
        TypeNode type = parentType();
        content = content.mutable();
        Item rest = new Item(
                client, clock + at, new StructId(client, clock + at - 1), rightOrigin(), type, key, content.split(at));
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
            type.entry(key, rest);
        }
        if (key == null) {
            type.split(this, rest);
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
        if (item.keep) {
            keep = true;
        }
        right = item.right;
        if (right != null) {
            right.left = this;
        } else if (key != null && parentType().entry(key) == item) {
            parentType().entry(key, this);
        }
        length += item.length;
        if (key == null) {
            parentType().merged(this, item);
        }
    }

    /** Garbage-collects the content. */
    void collect(boolean withItsType) {
        content.collect();
        store().addWeight(withItsType ? WEIGHT - weight() : -content.weight());
        if (withItsType) {
            client.replace(client.find(clock), new GcStruct(client, clock, length));
        } else {
            content = ItemContent.Deleted.of(length);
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
        ItemParent holder = container() instanceof TypeNode type ? type.identity() : parent;
        if (holder instanceof ItemParent.Root(String name)) {
            out.root(true);
            out.string(name);
        } else if (holder instanceof StructId(ClientStructs of, long at)) {
            out.root(false);
            out.left(of.id, at);
        } else {
            throw new IllegalStateException("a document item has no parent type");
        }
    }

    @Override
    Item without(long first) {
        ItemContent rest = content.copy().split(first);
        return new Item(
                client, clock + first, new StructId(client, clock + first - 1), rightOrigin(), container(), key, rest);
    }
}

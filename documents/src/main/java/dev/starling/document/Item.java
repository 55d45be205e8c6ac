package dev.starling.document;

import dev.starling.document.wire.StructWriter;
import java.util.IdentityHashMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Something that was inserted, at its place between its neighbours. It knows between which units it was inserted, which decides its place
 * in every replica alike (the algorithm is YATA; docs/protocol/documents.md, section 3).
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

    /** The last unit to the left when it was inserted: of whom, and which. */
    private @Nullable Replica originClient;

    private long originClock;
    /** The first unit to the right when it was inserted. */
    private @Nullable Replica rightClient;

    private long rightClock;
    private @Nullable Parent parent;

    /** Of an entry of a map, or an attribute. */
    @Nullable
    String key;

    Content content;
    private boolean deleted;
    /** Not to be collected, since it may be brought back. */
    boolean keep;
    /** Whether a remembered place of its type is here. */
    boolean marked;
    /** Whether it was brought back after it was deleted; by what the store knows, since few are. */
    private boolean redone;

    /** As an update has it. */
    Item(
            Replica client,
            long clock,
            @Nullable Id origin,
            @Nullable Id rightOrigin,
            @Nullable Parent parent,
            @Nullable String key,
            Content content) {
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

    /** Between two neighbours, by us. */
    Item(Transaction by, @Nullable Item left, @Nullable Item right, Node parent, @Nullable String key, Content of) {
        this(
                by.document().own(),
                by.document().own().next(),
                left == null ? null : left.last(),
                right == null ? null : right.first(),
                parent,
                key,
                of);
        this.left = left;
        this.right = right;
    }

    Id first() {
        return new Id(client, clock);
    }

    Id last() {
        return new Id(client, end() - 1);
    }

    @Nullable
    Id origin() {
        return originClient == null ? null : new Id(originClient, originClock);
    }

    @Nullable
    Id rightOrigin() {
        return rightClient == null ? null : new Id(rightClient, rightClock);
    }

    /** The type that it belongs to, once it is in a document. */
    Node home() {
        if (parent instanceof Node type) {
            return type;
        }
        throw new IllegalStateException("not in a document");
    }

    private Store store() {
        return Objects.requireNonNull(home().document()).store();
    }

    boolean isRedone() {
        return redone;
    }

    Id redone() {
        return Objects.requireNonNull(store().redone().get(this));
    }

    void redoneBy(Id again) {
        redone = true;
        store().redone().put(this, again);
    }

    @Override
    long ownWeight() {
        return key == null ? WEIGHT : WEIGHT + ENTRY_WEIGHT + 2L * key.length();
    }

    @Override
    long weight() {
        return ownWeight() + content.weight() + (parent instanceof Parent.Root(String name) ? 2L * name.length() : 0);
    }

    @Override
    boolean isDeleted() {
        return deleted;
    }

    void markDeleted() {
        deleted = true;
    }

    /** Whether readers see it. */
    boolean isThere() {
        return !deleted && content.counts();
    }

    /** What has to come before it and is not there yet; null when nothing is missing. */
    @Nullable
    Replica missing() {
        if (lacks(originClient, originClock)) {
            return originClient;
        }
        if (lacks(rightClient, rightClock)) {
            return rightClient;
        }
        return parent instanceof Id(Replica holder, long at) && lacks(holder, at) ? holder : null;
    }

    private boolean lacks(@Nullable Replica of, long at) {
        return of != null && of != client && at >= of.next();
    }

    @Override
    void integrate(Transaction transaction, long known) {
        Store store = transaction.document().store();
        if (known > 0) {
            clock += known;
            length -= known;
            content = content.split(known);
            mend();
            originClient = client;
            originClock = clock - 1;
            // It goes on where its known part is, whatever it says itself.
            parent = null;
        }
        Struct leftStruct = originClient == null ? null : store.endingAt(originClient, originClock, transaction);
        Struct rightStruct = rightClient == null ? null : store.beginningAt(rightClient, rightClock, transaction);
        Node type = leftStruct instanceof Collected || rightStruct instanceof Collected
                ? null
                : parent(store, leftStruct, rightStruct, transaction);
        if (type != null && content instanceof Content.Nested && !type.hasRoomForTypes()) {
            if (transaction.isLocal()) {
                throw new IllegalArgumentException("types lie " + Node.DEPTH_MAX + " deep at most");
            }
            type = null;
        }
        if (type == null) {
            // It was inserted into something of which nothing is left, or too deep.
            new Collected(client, clock, length).integrate(transaction, 0);
            return;
        }
        parent = type;
        left = (Item) leftStruct;
        right = (Item) rightStruct;
        place(transaction, type);
    }

    private @Nullable Node parent(
            Store store, @Nullable Struct leftStruct, @Nullable Struct rightStruct, Transaction transaction) {
        // No switch over patterns on the way of loading: a new process would spend longer on making its code.
        if (parent instanceof Node type) {
            return type;
        }
        if (parent instanceof Parent.Root root) {
            return transaction.document().root(root.name());
        }
        if (parent instanceof Id holder) {
            return store.at(holder.client(), holder.clock()) instanceof Item item
                            && item.content instanceof Content.Nested nested
                    ? nested.type
                    : null;
        }
        if ((leftStruct == null ? rightStruct : leftStruct) instanceof Item neighbour) {
            key = neighbour.key;
            return neighbour.home();
        }
        return null;
    }

    /** Links it in between its neighbours, or, where others were inserted there at the same time, among them. */
    void place(Transaction transaction, Node type) {
        Item first = left == null ? first(type) : left.right;
        if (first != right && first != null) {
            left = among(first);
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
            // One text for all that a key has had.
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
        if (key == null && isThere()) {
            type.length += length;
            if (!transaction.isLocal()) {
                type.movedByOthers(this, length);
            }
        }
        transaction.append(this);
        content.placed(transaction, this);
        transaction.changed(type, key);
        if (type.isDeleted() || (key != null && right != null)) {
            delete(transaction);
        }
    }

    /** The first item of the type, or of those that a key has had. */
    private @Nullable Item first(Node type) {
        return key == null ? type.first : type.oldest(key);
    }

    /**
     * Which of those that stand between the two neighbours comes before this one. Items with the same left origin are ordered by their
     * clients; what was inserted after one of them stays with it.
     */
    private @Nullable Item among(Item first) {
        Item place = left;
        // The sets of the algorithm by numbers: all that were passed have one, and those after the place may still
        // stand behind this one. They are looked up only where origins differ.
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
        Node type = home();
        if (key == null && content.counts()) {
            type.length -= length;
            if (!transaction.isLocal()) {
                type.movedByOthers(this, -length);
            }
        }
        deleted = true;
        transaction.deleted(this);
        transaction.changed(type, key);
        content.deleted(transaction);
    }

    /** Cuts it in two; returns the part from {@code at} on, which the store has to get. */
    Item split(Transaction transaction, long at) {
        Item rest = new Item(
                client, clock + at, new Id(client, clock + at - 1), rightOrigin(), parent, key, content.split(at));
        length = at;
        rest.left = this;
        rest.right = right;
        rest.deleted = deleted;
        rest.keep = keep;
        if (redone) {
            rest.redoneBy(new Id(redone().client(), redone().clock() + at));
        }
        transaction.document().store().weigh(rest.ownWeight());
        right = rest;
        if (rest.right != null) {
            rest.right.left = rest;
        } else if (key != null) {
            home().entries().put(key, rest);
        }
        transaction.split(rest);
        return rest;
    }

    /** Whether what follows in the store was cut off here, or might as well have been written with this. */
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

    private void mend() {
        if (content instanceof Content.Text text) {
            text.mend();
        }
    }

    /** A cut that will not grow together again may have gone through a letter. */
    void mendCut() {
        int index = client.find(clock);
        if (index > 0
                && client.at(index) == this
                && client.at(index - 1) instanceof Item before
                && (before.isDeleted() != isDeleted() || !before.continues(this))) {
            before.mend();
            mend();
        }
    }

    @Override
    boolean isContinuedBy(Struct next) {
        return next instanceof Item item
                && continues(item)
                && deleted == item.deleted
                && content.grows()
                && content.ref() == item.content.ref();
    }

    @Override
    void merge(Struct next) {
        Item item = (Item) next;
        content = content.own();
        content.merge(item.content);
        if (item.marked) {
            home().merged(this, item);
        }
        if (item.keep) {
            keep = true;
        }
        right = item.right;
        if (right != null) {
            right.left = this;
        } else if (key != null && home().entry(key) == item) {
            home().entries().put(key, this);
        }
        length += item.length;
    }

    /** Forgets what it held. */
    void collect(boolean withItsType) {
        content.collect();
        store().weigh(withItsType ? WEIGHT - weight() : -content.weight());
        if (withItsType) {
            client.replace(client.find(clock), new Collected(client, clock, length));
        } else {
            content = new Content.Deleted(length);
        }
    }

    @Override
    void write(StructWriter out, long from) {
        Replica before = from > 0 ? client : originClient;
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
        Parent holder = parent instanceof Node type ? type.identity() : parent;
        switch (holder) {
            case Parent.Root(String name) -> {
                out.root(true);
                out.string(name);
            }
            case Id(Replica of, long at) -> {
                out.root(false);
                out.left(of.id, at);
            }
            case Node nobody -> throw new IllegalStateException("a type without an identity");
            case null -> throw new IllegalStateException("an item without a parent");
        }
    }

    @Override
    Item without(long first) {
        Content rest = content.copy().split(first);
        return new Item(client, clock + first, new Id(client, clock + first - 1), rightOrigin(), parent, key, rest);
    }
}

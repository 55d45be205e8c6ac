package dev.starling.document;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Changes that belong together: observers hear of them at once, and others get them as one update. */
final class Transaction {
    /** A client has grown in a transaction that is not over; observers of that one may begin more. */
    static final class Growth {
        final Transaction by;
        final Replica client;
        final long before;

        /** Of the same client in a later transaction. */
        @Nullable
        Growth next;

        Growth(Transaction by, Replica client, long before) {
            this.by = by;
            this.client = client;
            this.before = before;
        }
    }

    /** Later ones have higher ones. */
    final long number;

    private final Document document;
    private final @Nullable Object origin;
    private boolean local;
    private boolean deletedContent;
    private final Ranges deleted = new Ranges();
    private final List<Growth> grown = new ArrayList<>(1);
    private final List<Item> split = new ArrayList<>(0);
    /** By type the keys that have changed; null among them for its list. */
    private final Map<Node, Set<@Nullable String>> changed = new LinkedHashMap<>();

    /** Whose list is among them already. */
    private @Nullable Node lastList;

    private final Set<SubDocument> added = new LinkedHashSet<>(0);
    private final Set<SubDocument> removed = new LinkedHashSet<>(0);

    Transaction(Document document, long number, @Nullable Object origin, boolean local) {
        this.number = number;
        this.document = document;
        this.origin = origin;
        this.local = local;
    }

    Document document() {
        return document;
    }

    @Nullable
    Object origin() {
        return origin;
    }

    /** Whether it is an edit of ours, and no update of others. */
    boolean isLocal() {
        return local;
    }

    void local(boolean now) {
        local = now;
    }

    void append(Struct struct) {
        Growth first = struct.client.append(struct, this);
        if (first != null) {
            grown.add(first);
        }
        document.store().weigh(struct.weight());
    }

    void deleted(Item item) {
        deleted.add(item.client, item.clock, item.length);
        deletedContent |= !(item.content instanceof Content.Deleted);
    }

    /** False where all that it has deleted came without content, as in a document that is loaded. */
    boolean hasDeletedContent() {
        return deletedContent;
    }

    Ranges deleted() {
        return deleted;
    }

    List<Growth> grown() {
        return grown;
    }

    /** Something was cut here, and may grow together again. */
    void split(Item rest) {
        split.add(rest);
    }

    List<Item> split() {
        return split;
    }

    /** Nobody is told of a type that has come, or gone, with this very transaction. */
    void changed(Node type, @Nullable String key) {
        if (key == null && type == lastList) {
            return;
        }
        Item holder = type.holder();
        if (holder == null || (holder.clock < holder.client.before(this) && !holder.isDeleted())) {
            changed.computeIfAbsent(type, any -> new LinkedHashSet<>()).add(key);
            lastList = key == null ? type : lastList;
        }
    }

    void forget(Node type) {
        changed.remove(type);
    }

    Map<Node, Set<@Nullable String>> changed() {
        return changed;
    }

    void added(SubDocument document) {
        added.add(document);
    }

    void removed(SubDocument document) {
        if (!added.remove(document)) {
            removed.add(document);
        }
    }

    Set<SubDocument> added() {
        return added;
    }

    Set<SubDocument> removed() {
        return removed;
    }

    boolean hasContent() {
        return !grown.isEmpty() || !deleted.isEmpty();
    }

    /** Whether an item has come with it, or later. */
    boolean adds(Struct struct) {
        return struct.clock >= struct.client.before(this);
    }

    /** Whether an item has come with a transaction that an observer has begun since. */
    boolean comesLater(Struct struct) {
        return struct.clock >= struct.client.after(this);
    }

    /** Whether it has deleted an item. */
    boolean deletes(Struct struct) {
        return deleted.contains(struct.client, struct.clock);
    }

    /** Whether an item was there, and not deleted, when it began. */
    boolean wasThere(Item item) {
        return !adds(item) && (!item.isDeleted() || deletes(item) || document.deletesLater(item));
    }

    /** The same when it ended. */
    boolean isThere(Item item) {
        return !comesLater(item) && (!item.isDeleted() || document.deletesLater(item));
    }
}

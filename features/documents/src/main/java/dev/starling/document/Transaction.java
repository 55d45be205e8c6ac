package dev.starling.document;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A group of changes. Observers receive them together, and other replicas receive them as one update. */
final class Transaction {
    /**
     * The clock that a client had before an unfinished transaction added structs to it. There can be several, because
     * observers may start further transactions.
     */
    static final class ClockAdvance {
        final Transaction by;
        final ClientStructs client;
        final long before;

        /** The record of the same client in a later transaction. */
        @Nullable
        ClockAdvance next;

        ClockAdvance(Transaction by, ClientStructs client, long before) {
            this.by = by;
            this.client = client;
            this.before = before;
        }
    }

    /** The sequence number of this transaction. */
    final long number;

    private final Document document;
    private final @Nullable Object origin;
    private boolean local;
    private boolean deletedContent;
    private final DeleteSet deleted = new DeleteSet();
    private final List<ClockAdvance> grown = new ArrayList<>(1);
    private final List<Item> split = new ArrayList<>(0);
    /** The changed keys of each type. A null key stands for the type's list. */
    private final Map<TypeNode, Set<@Nullable String>> changed = new LinkedHashMap<>();

    /** The last type whose list was recorded in {@code changed}. */
    private @Nullable TypeNode lastList;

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

    /** Returns whether this is a local edit and not a remote update. */
    boolean isLocal() {
        return local;
    }

    void local(boolean now) {
        local = now;
    }

    void append(Struct struct) {
        ClockAdvance first = struct.client.append(struct, this);
        if (first != null) {
            grown.add(first);
        }
        document.store().addWeight(struct.weight());
        document.store().addWritten(struct);
        if (struct instanceof GcStruct) {
            document.store().addDeleted(struct);
        }
    }

    void deleted(Item item) {
        deleted.add(item.client, item.clock, item.length);
        document.store().addDeleted(item);
        deletedContent |= !(item.content instanceof ItemContent.Deleted);
    }

    /** Returns false if all deleted items arrived without content, as when a document is loaded. */
    boolean hasDeletedContent() {
        return deletedContent;
    }

    DeleteSet deleted() {
        return deleted;
    }

    List<ClockAdvance> grown() {
        return grown;
    }

    /** Records a split, whose parts the cleanup may merge again. */
    void split(Item rest) {
        split.add(rest);
    }

    List<Item> split() {
        return split;
    }

    /** Records a change, unless the type itself was added or deleted in this transaction. */
    void changed(TypeNode type, @Nullable String key) {
        if (key == null && type == lastList) {
            return;
        }
        Item holder = type.holder();
        if (holder == null || (holder.clock < holder.client.before(this) && !holder.isDeleted())) {
            changed.computeIfAbsent(type, any -> new LinkedHashSet<>()).add(key);
            lastList = key == null ? type : lastList;
        }
    }

    void forget(TypeNode type) {
        changed.remove(type);
    }

    Map<TypeNode, Set<@Nullable String>> changed() {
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

    /** Returns whether the struct was added in this transaction or later. */
    boolean adds(Struct struct) {
        return struct.clock >= struct.client.before(this);
    }

    /** Returns whether the struct was added by a later transaction, which an observer has started. */
    boolean comesLater(Struct struct) {
        return struct.clock >= struct.client.after(this);
    }

    /** Returns whether this transaction deleted the struct. */
    boolean deletes(Struct struct) {
        return deleted.contains(struct.client, struct.clock);
    }

    /** Returns whether the item existed and was not deleted when this transaction began. */
    boolean existedBefore(Item item) {
        return !adds(item) && (!item.isDeleted() || deletes(item) || document.deletesLater(item));
    }

    /** Returns whether the item existed and was not deleted when this transaction ended. */
    boolean existsAfter(Item item) {
        return !comesLater(item) && (!item.isDeleted() || document.deletesLater(item));
    }
}

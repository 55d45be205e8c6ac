package dev.starling.document;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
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

    /**
     * The changes of a transaction that have one origin. An undo or redo within a transaction is a section of its own.
     *
     * @param whole whether the transaction has no other section
     */
    record Section(
            Transaction transaction,
            @Nullable Object origin,
            boolean local,
            boolean whole,
            DeleteSet inserted,
            DeleteSet deleted) {
        boolean isEmpty() {
            return inserted.isEmpty() && deleted.isEmpty();
        }
    }

    /**
     * The start of the last section.
     *
     * @param clocks the next clocks of the clients that had grown by then
     * @param deleted the deletions since then
     * @param origins the origins of the earlier sections that have changes
     */
    private record Cut(Map<ClientStructs, Long> clocks, DeleteSet deleted, Set<@Nullable Object> origins) {}

    /** The sequence number of this transaction. */
    final long number;

    private final Document document;
    private @Nullable Object origin;
    private final boolean local;
    /** False if all deleted items arrived without content, as when a document is loaded. */
    private boolean deletedContent;

    private final DeleteSet deleted = new DeleteSet();

    // Most transactions are one keystroke, so each collection is created for its first element.
    private List<ClockAdvance> grown = List.of();
    private List<Item> split = List.of();
    /** The indices in {@code split} that stem from {@link #mayMerge}. */
    private @Nullable BitSet notSplit;

    /** The changed entries, and an item of each run of changes to one list. They are grouped only if there is an observer. */
    private List<Item> changed = List.of();

    /** The last type whose list was recorded in {@code changed}. */
    private @Nullable TypeNode lastList;

    /** The changes of the innermost nested edit that is running. Without one, the fields above describe all changes. */
    private @Nullable Rollback nested;

    /** The steps that revert changes outside the struct store, oldest first. */
    private List<Runnable> reverts = List.of();

    private List<byte[]> held = List.of();
    private @Nullable Cut cut;
    private boolean finished;
    private long addedWeight;

    /** The memory use of the document beyond which this transaction may not add to it. */
    long weightMax = Long.MAX_VALUE;

    /** Whether an update was applied, which may have changed the document's pending updates. */
    boolean hasAppliedUpdate;

    private Document.@Nullable SubDocuments subDocuments;

    Transaction(Document document, long number, @Nullable Object origin, boolean local) {
        this.number = number;
        this.document = document;
        this.origin = origin;
        this.local = local;
    }

    private static <T> List<T> with(List<T> list, T element) {
        List<T> all = list.isEmpty() ? new ArrayList<>(2) : list;
        all.add(element);
        return all;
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

    void append(Struct struct) {
        ClockAdvance first = struct.client.append(struct, this);
        if (first != null) {
            grown = with(grown, first);
        }
        if (nested != null) {
            nested.firstClocks.putIfAbsent(struct.client, struct.clock);
        }
        document.store().advanced(struct.client);
        long weight = struct.weight();
        addedWeight += weight;
        document.store().addWeight(weight);
        document.store().addWritten(struct);
        if (struct instanceof GcStruct) {
            document.store().addDeleted(struct);
        }
    }

    void deleted(Item item) {
        deleted.add(item.client, item.clock, item.length);
        if (nested != null) {
            nested.deleted.add(item.client, item.clock, item.length);
        }
        if (cut != null) {
            cut.deleted.add(item.client, item.clock, item.length);
        }
        document.store().addDeleted(item);
        deletedContent |= !(item.content instanceof ItemContent.Deleted);
    }

    /** Returns the approximate memory use of the new structs, in bytes. */
    long addedWeight() {
        return addedWeight;
    }

    /** Returns the memory in bytes that garbage collection frees of the deleted content. This visits the deleted items. */
    long deletedWeight() {
        long[] weight = {0};
        for (ClientStructs client : deleted.clients()) {
            deleted.forEachStruct(client, struct -> weight[0] += struct.weight() - struct.ownWeight());
        }
        return weight[0];
    }

    /** Records an update that the document has held back. */
    void held(byte[] update) {
        held = with(held, update);
        onRollback(() -> held.removeLast());
    }

    List<byte[]> held() {
        return held;
    }

    /** Adds a step that runs if the present edit fails, before its structs are removed. */
    void onRollback(Runnable revert) {
        if (!finished) {
            reverts = with(reverts, revert);
        }
    }

    boolean isFinished() {
        return finished;
    }

    /** Returns whether no later transaction has begun. */
    boolean isLatest() {
        return document.nextTransaction() == number + 1;
    }

    /** Ends the edits. A transaction that consists only of an undo gets the origin of that. */
    void finish() {
        finished = true;
        reverts = List.of();
        if (cut != null && cut.origins.size() == 1 && lastSection().isEmpty()) {
            origin = cut.origins.iterator().next();
        }
    }

    /** Returns the changes since the last {@link #cut}, or all. */
    Section lastSection() {
        DeleteSet inserted = new DeleteSet();
        for (ClockAdvance growth : grown) {
            long from = cut == null ? growth.before : cut.clocks.getOrDefault(growth.client, growth.before);
            if (growth.client.after(this) > from) {
                inserted.add(growth.client, from, growth.client.after(this) - from);
            }
        }
        return new Section(this, origin, local, cut == null, inserted, cut == null ? deleted : cut.deleted);
    }

    /**
     * Ends the last section and returns it.
     *
     * @param ownOrigin the origin of a section that does not have that of the transaction
     */
    Section cut(@Nullable Object ownOrigin) {
        Section last = lastSection();
        Object of = ownOrigin == null ? origin : ownOrigin;
        Cut previous = cut;
        Cut next = new Cut(
                new HashMap<>(), new DeleteSet(), new HashSet<>(previous == null ? Set.of() : previous.origins));
        grown.forEach(growth -> next.clocks.put(growth.client, growth.client.nextClock()));
        if (!last.isEmpty()) {
            next.origins.add(of);
        }
        cut = next;
        onRollback(() -> cut = previous);
        return new Section(this, of, local, /* whole= */ false, last.inserted, last.deleted);
    }

    boolean isNested() {
        return nested != null;
    }

    /** Starts a nested edit, and returns the argument for {@link #endNested}. */
    @Nullable
    Rollback beginNested() {
        Rollback outer = nested;
        nested = new Rollback(new DeleteSet(), reverts.size(), split.size(), changed.size());
        return outer;
    }

    /** Ends the innermost nested edit, and reverts it unless it has succeeded. */
    void endNested(@Nullable Rollback outer, boolean succeeded) {
        Rollback inner = Objects.requireNonNull(nested);
        nested = outer;
        if (!succeeded) {
            revert(inner);
        } else if (outer != null) {
            outer.addAll(inner);
        }
    }

    /** Reverts all changes. The transaction must still be ended. */
    void rollBack() {
        Rollback all = new Rollback(deleted, 0, 0, 0);
        grown.forEach(growth -> all.firstClocks.put(growth.client, growth.before));
        revert(all);
    }

    private void revert(Rollback changes) {
        long weight = document.store().weight();
        while (reverts.size() > changes.revertsBefore) {
            reverts.removeLast().run();
        }
        changes.revert(document.store());
        addedWeight = Math.max(0, addedWeight - (weight - document.store().weight()));
        deleted.retainDeleted();
        if (cut != null) {
            cut.deleted.retainDeleted();
        }
        // What an undo deletes depends on the bounds of items, as in Yjs.
        while (split.size() > changes.splitsBefore) {
            Item rest = split.removeLast();
            if (notSplit != null && notSplit.get(split.size())) {
                notSplit.clear(split.size());
            } else if (rest.clock < rest.client.nextClock()) {
                rest.client.revertSplit(rest, document.store());
            }
        }
        while (changed.size() > changes.changedBefore) {
            changed.removeLast();
        }
        lastList = null;
        // Only the newest records can have lost all their structs.
        while (!grown.isEmpty() && grown.getLast().client.nextClock() == grown.getLast().before) {
            grown.removeLast().client.forgetNewestTransaction();
        }
    }

    DeleteSet deleted() {
        return deleted;
    }

    List<ClockAdvance> grown() {
        return grown;
    }

    /** Records a split, whose parts the cleanup may merge again. */
    void split(Item rest) {
        split = with(split, rest);
    }

    /** Records an item that was not split, but that the cleanup may merge all the same. */
    void mayMerge(Item item) {
        if (notSplit == null) {
            notSplit = new BitSet();
        }
        notSplit.set(split.size());
        split = with(split, item);
    }

    List<Item> split() {
        return split;
    }

    /** Records that an item was inserted or deleted, unless its type was itself added or deleted in this transaction. */
    void changed(Item item) {
        TypeNode type = item.parentType();
        if (item.key == null && type == lastList) {
            return;
        }
        Item holder = type.holder();
        if (holder == null || (holder.clock < holder.client.before(this) && !holder.isDeleted())) {
            changed = with(changed, item);
            lastList = item.key == null ? type : lastList;
        }
    }

    /** Returns the changed keys of each type, in the order of the first changes. A null key stands for the type's list. */
    Map<TypeNode, Set<@Nullable String>> changed() {
        Map<TypeNode, Set<@Nullable String>> keys = new LinkedHashMap<>();
        for (Item item : changed) {
            keys.computeIfAbsent(item.parentType(), any -> new LinkedHashSet<>())
                    .add(item.key);
        }
        return keys;
    }

    /** Returns whether the transaction has changed one of some types, and has not deleted that afterwards. */
    boolean hasChanged(Predicate<TypeNode> types) {
        for (Item item : changed) {
            Item holder = item.parentType().holder();
            if (types.test(item.parentType()) && (holder == null || !holder.isDeleted() || !deletes(holder))) {
                return true;
            }
        }
        return false;
    }

    private Document.SubDocuments changeSubDocuments() {
        if (subDocuments == null) {
            subDocuments = new Document.SubDocuments(new LinkedHashSet<>(), new LinkedHashSet<>());
        }
        return subDocuments;
    }

    void added(SubDocument document) {
        Set<SubDocument> added = changeSubDocuments().added();
        if (added.add(document)) {
            onRollback(() -> added.remove(document));
        }
    }

    void removed(SubDocument document) {
        Document.SubDocuments all = changeSubDocuments();
        if (all.added().remove(document)) {
            onRollback(() -> all.added().add(document));
        } else if (all.removed().add(document)) {
            onRollback(() -> all.removed().remove(document));
        }
    }

    /** Returns the subdocuments that were added and removed, or null if there are none. */
    Document.@Nullable SubDocuments subDocuments() {
        Document.SubDocuments all = subDocuments;
        return all == null || (all.added().isEmpty() && all.removed().isEmpty())
                ? null
                : new Document.SubDocuments(Set.copyOf(all.added()), Set.copyOf(all.removed()));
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

    /** Cleans up after this transaction: garbage-collects deleted content and merges adjacent structs. */
    void cleanUp(boolean collecting) {
        StructStore store = document.store();
        List<ClientStructs> clients = deleted.clients();
        if (collecting && deletedContent) {
            for (ClientStructs client : clients) {
                collect(client, deleted.of(client));
            }
        }
        for (ClientStructs client : clients) {
            mergeDeleted(client, deleted.of(client), client.before(this), store);
        }
        for (ClockAdvance growth : grown) {
            ClientStructs client = growth.client;
            int first = Math.max(1, client.find(growth.before));
            for (int i = client.size() - 1; i >= first; i--) {
                i -= client.mergeToLeft(i, store);
            }
        }
        for (int i = split.size() - 1; i >= 0; i--) {
            Item rest = split.get(i);
            ClientStructs client = rest.client;
            int index = client.find(rest.clock);
            if (index + 1 < client.size() && client.mergeToLeft(index + 1, store) > 1) {
                continue;
            }
            if (index > 0) {
                client.mergeToLeft(index, store);
            }
        }
    }

    private static void collect(ClientStructs client, DeleteSet.ClockRanges spans) {
        for (int i = spans.size() - 1; i >= 0; i--) {
            long until = spans.until(i);
            for (int at = client.find(spans.from(i)); at < client.size(); at++) {
                Struct struct = client.at(at);
                if (struct.clock >= until) {
                    break;
                }
                if (struct instanceof Item item && item.isDeleted() && !item.keep) {
                    item.collect(false);
                }
            }
        }
    }

    /**
     * Merges deleted structs from right to left, because merging removes structs from the store.
     *
     * @param newFrom the first clock of this transaction; later structs are merged elsewhere, whether they are deleted
     *     or not
     */
    private static void mergeDeleted(
            ClientStructs client, DeleteSet.ClockRanges spans, long newFrom, StructStore store) {
        int old = 0;
        while (old < spans.size() && spans.from(old) < newFrom) {
            old++;
        }
        for (int i = old - 1; i >= 0; i--) {
            int at = Math.min(client.size() - 1, 1 + client.find(spans.until(i) - 1));
            while (at > 0 && client.at(at).clock >= spans.from(i)) {
                at -= 1 + client.mergeToLeft(at, store);
            }
        }
    }
}

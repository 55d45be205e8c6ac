package dev.starling.document;

import static dev.starling.internal.documents.sync.DocumentAccess.CRDT;

import dev.starling.core.Bytes;
import dev.starling.document.MalformedUpdate.DocumentFull;
import dev.starling.internal.documents.sync.DocumentProvider;
import dev.starling.internal.documents.wire.ByteReader;
import dev.starling.internal.documents.wire.ByteWriter;
import dev.starling.internal.documents.wire.StructReader;
import dev.starling.internal.documents.wire.StructWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One replica of a shared document: a CRDT in the formats of Yjs 13. Replicas that have applied the same updates are
 * equal, whatever the order. The caller transports the updates.
 *
 * <p>This class is not thread-safe, and no method blocks. Listeners run on the thread that changes the document.
 *
 * <pre>{@code
 * Document local = new Document(random.nextLong(1, 1L << 32));
 * local.onUpdate((update, origin) -> send(update));
 * local.text("plan").insert(0, "Hello");
 * }</pre>
 */
public final class Document {
    private static final long CLIENT_MAX = (1L << 53) - 1;

    /** A transaction that adds more memory than this is passed to a {@link DocumentProvider} in parts. */
    private static final long UNDIVIDED_WEIGHT_MAX = 4 << 20;

    private static final int PART_BYTES = 64 << 10;

    /** A callback for the updates that other replicas need. */
    @FunctionalInterface
    public interface UpdateListener {
        /**
         * Called after a transaction has changed the document.
         *
         * @param update the change, in the format for which the listener was registered
         * @param origin the origin that was passed with the edit or the update
         */
        void updated(byte[] update, @Nullable Object origin);
    }

    /** The subdocuments that a transaction added and removed. */
    public record SubDocuments(Set<SubDocument> added, Set<SubDocument> removed) {}

    private final StructStore store;
    private final Map<String, TypeNode> roots = new LinkedHashMap<>();
    private final boolean collecting;
    private ClientStructs own;
    private final PendingUpdates pending = new PendingUpdates();
    private final HeldUpdates held = new HeldUpdates();
    private final List<UpdateListener> listeners = new ArrayList<>();
    private final List<UpdateListener> listeners2 = new ArrayList<>();
    private final List<Consumer<? super SubDocuments>> subDocumentListeners = new ArrayList<>();
    private final List<Consumer<? super Transaction.Section>> sectionListeners = new ArrayList<>();
    private final Deque<Transaction> finished = new ArrayDeque<>(1);
    /** Finished transactions whose cleanup is postponed until the observers of later transactions have run. */
    private final List<Transaction> uncleaned = new ArrayList<>();

    private long transactions;
    private long dropped;
    private @Nullable Transaction current;
    private @Nullable Consumer<Runnable> guard;
    private @Nullable DocumentProvider provider;
    private @Nullable LongSupplier spareClientIds;
    private boolean cleaning;
    /** Whether any type of this document has ever had an observer. */
    private boolean observed;

    /**
     * Creates an empty document that garbage-collects deleted content.
     *
     * @param client the client id of this replica, from 0 to 2^53 - 1. Choose it at random, and never reuse it in
     *     another replica or after a restart.
     * @throws IllegalArgumentException if the client id is out of range
     */
    public Document(long client) {
        this(client, true);
    }

    /**
     * Creates an empty document.
     *
     * @param client the client id, as in {@link #Document(long)}
     * @param collecting whether to garbage-collect deleted content; pass false if Yjs applications read snapshots of earlier states
     */
    public Document(long client, boolean collecting) {
        if (client < 0 || client > CLIENT_MAX) {
            throw new IllegalArgumentException("a client id must be between 0 and 2^53 - 1, not " + client);
        }
        store = new StructStore(client);
        own = store.of(client);
        this.collecting = collecting;
    }

    /** Returns the client id of this replica. */
    public long clientId() {
        return own.id;
    }

    /** Makes this replica take an unused id from the supplier whenever an update shows that another one has written under its id. */
    void redrawClientIdFrom(LongSupplier ids) {
        spareClientIds = Objects.requireNonNull(ids, "ids");
    }

    /** Makes later local edits use another client id. */
    void useClient(long client) {
        own = store.of(client);
    }

    /** Returns the approximate memory use in bytes, including pending updates. */
    public long memoryBytes() {
        return store.weight() + pending.weight() + held.weight();
    }

    /**
     * Returns the limit in bytes to which remote updates may raise {@link #memoryBytes}. The default is 256 MiB. It does not
     * apply to local edits, so raise it before you load a saved state that may be larger.
     */
    public long memoryBytesMax() {
        return store.weightMax;
    }

    /** Sets the limit in bytes to which remote updates may raise {@link #memoryBytes}. */
    public void memoryBytesMax(long bytes) {
        store.weightMax = bytes;
    }

    /**
     * Returns how often pending updates were discarded to save memory. Other replicas send them again in response to
     * the state vector.
     */
    public long droppedUpdates() {
        return dropped;
    }

    ClientStructs own() {
        return own;
    }

    StructStore store() {
        return store;
    }

    void markObserved() {
        observed = true;
    }

    /**
     * Returns the root text with this name, and creates it if necessary. All replicas that use the name share it.
     *
     * @throws IllegalArgumentException if the name is already in use for another kind of type
     */
    public SharedText text(String name) {
        return (SharedText) open(name, TypeNode.Kind.TEXT);
    }

    /** Returns the root array with this name. See {@link #text}. */
    public SharedArray array(String name) {
        return (SharedArray) open(name, TypeNode.Kind.ARRAY);
    }

    /** Returns the root map with this name. See {@link #text}. */
    public SharedMap map(String name) {
        return (SharedMap) open(name, TypeNode.Kind.MAP);
    }

    /**
     * Returns the root XML fragment with this name, which is the type that rich-text editors use. See {@link #text}.
     */
    public XmlFragment xml(String name) {
        return (XmlFragment) open(name, TypeNode.Kind.FRAGMENT);
    }

    /** Returns the root XML element with this name. See {@link #text}. */
    public XmlElement element(String name) {
        return (XmlElement) open(name, TypeNode.Kind.ELEMENT);
    }

    /** Returns the root XML text with this name. See {@link #text}. */
    public SharedText xmlText(String name) {
        return (SharedText) open(name, TypeNode.Kind.XML_TEXT);
    }

    private SharedType open(String name, TypeNode.Kind kind) {
        TypeNode node = root(LocalValues.string(name));
        node.open(kind);
        return node.view();
    }

    /** Returns the root with this name, whatever its kind. */
    TypeNode root(String name) {
        TypeNode present = roots.get(name);
        if (present == null) {
            present = new TypeNode(TypeNode.Kind.UNKNOWN, name);
            present.rootOf(this);
            roots.put(name, present);
            store.addWeight(present.weight());
        }
        return present;
    }

    /** Adds a listener for every local or remote change, in update format 1. */
    public void onUpdate(UpdateListener listener) {
        listeners.add(listener);
    }

    /**
     * Sets the provider.
     *
     * @throws IllegalStateException if the document already has one, as that of an {@code OpenDocument} does
     */
    void provider(DocumentProvider only) {
        if (provider != null) {
            throw new IllegalStateException("this document already has a provider, which cannot be replaced");
        }
        provider = Objects.requireNonNull(only, "provider");
    }

    /** Adds a listener for every local or remote change, in update format 2. */
    public void onUpdateV2(UpdateListener listener) {
        listeners2.add(listener);
    }

    /** Adds a listener that is called when a transaction adds or removes subdocuments. */
    public void onSubDocuments(Consumer<? super SubDocuments> listener) {
        subDocumentListeners.add(listener);
    }

    /** Adds a listener that runs after each section of a transaction, before garbage collection. */
    void onSection(Consumer<? super Transaction.Section> listener) {
        sectionListeners.add(listener);
    }

    /** Returns the number that the next transaction gets. */
    long nextTransaction() {
        return transactions;
    }

    /**
     * Runs several edits as one transaction, which produces one update. If they throw, the document is as it was
     * before, and no observer or listener is called. A nested call that throws reverts only its own edits.
     */
    public void transact(Runnable edits) {
        transact(null, edits);
    }

    /**
     * Like {@link #transact(Runnable)}, with an origin.
     *
     * @param origin passed to observers and listeners, so that they can recognize the source of a change
     * @param edits the code that edits the document
     */
    public void transact(@Nullable Object origin, Runnable edits) {
        run(
                origin,
                /* local= */ true,
                /* atomic= */ true,
                transaction -> {
                    edits.run();
                    return true;
                });
    }

    /** An edit that runs within a transaction. */
    @FunctionalInterface
    interface Edit<T> {
        T in(Transaction transaction);
    }

    <T> T edit(@Nullable Object origin, Edit<T> edit) {
        return run(origin, /* local= */ true, /* atomic= */ false, edit);
    }

    /**
     * Runs all later changes through a guard, such as one that takes a lock. It also covers changes through shared types.
     *
     * @param guard runs each task at once on the calling thread; tasks can be nested
     * @throws IllegalStateException if the document already has a guard, as that of an {@code OpenDocument} does
     */
    void guardEdits(Consumer<Runnable> guard) {
        if (this.guard != null) {
            throw new IllegalStateException(
                    "this document already has a guard for its edits, which cannot be replaced");
        }
        this.guard = Objects.requireNonNull(guard, "guard");
    }

    /** @param atomic whether a failure reverts the edit even within an open transaction, which costs some time */
    private <T> T run(@Nullable Object origin, boolean local, boolean atomic, Edit<T> edit) {
        Consumer<Runnable> present = guard;
        if (present == null) {
            return runUnguarded(origin, local, atomic, edit);
        }
        List<T> result = new ArrayList<>(1);
        present.accept(() -> result.add(runUnguarded(origin, local, atomic, edit)));
        return result.getFirst();
    }

    private <T> T runUnguarded(@Nullable Object origin, boolean local, boolean atomic, Edit<T> edit) {
        Transaction joined = current;
        if (joined != null) {
            return atomic ? runNested(joined, local, edit) : edit.in(joined);
        }
        Transaction transaction = new Transaction(this, transactions++, origin, local);
        current = transaction;
        boolean succeeded = false;
        try {
            T result = edit.in(transaction);
            requireRoom(Objects.requireNonNull(current));
            if (local && provider != null && (transaction.hasContent() || transaction.hasAppliedUpdate)) {
                provider.approve(transaction.addedWeight(), transaction.hasAppliedUpdate);
            }
            succeeded = true;
            return result;
        } finally {
            if (!succeeded) {
                rollBack(local);
            }
            finish();
        }
    }

    private <T> T runNested(Transaction joined, boolean local, Edit<T> edit) {
        Rollback outer = joined.beginNested();
        boolean appliedBefore = joined.hasAppliedUpdate;
        joined.hasAppliedUpdate = false;
        boolean succeeded = false;
        try {
            T result = edit.in(joined);
            succeeded = true;
            return result;
        } finally {
            joined.endNested(outer, succeeded);
            if (!succeeded && joined.hasAppliedUpdate) {
                dropSuspects(local);
            }
            joined.hasAppliedUpdate |= appliedBefore;
        }
    }

    private void rollBack(boolean local) {
        Transaction failed = Objects.requireNonNull(current);
        failed.rollBack();
        if (failed.hasAppliedUpdate) {
            dropSuspects(local);
        }
    }

    /**
     * Discards what a failed edit may have left. Its partial updates cannot be told from earlier ones. If a remote update has failed,
     * a held one that it released may be the cause, and would make it fail again. Other replicas send them again.
     */
    private void dropSuspects(boolean local) {
        if (!local) {
            dropPending();
        } else if (!pending.isEmpty()) {
            pending.clear();
            dropped++;
        }
    }

    /** Refuses a transaction that makes a document larger which is beyond its limit. */
    private void requireRoom(Transaction transaction) {
        if (transaction.addedWeight() == 0) {
            return;
        }
        long most = provider == null
                ? transaction.weightMax
                : Math.min(transaction.weightMax, provider.memoryBytesMax(transaction.origin()));
        if (store.weight() > most) {
            long freed = collecting ? transaction.deletedWeight() : 0;
            if (store.weight() - freed > most && transaction.addedWeight() > freed) {
                throw new DocumentFull(most);
            }
        }
    }

    /** Runs an edit with its own origin. Within an open transaction, it forms a section, which commits or fails with the others. */
    <T> T editSeparately(Object origin, Edit<T> edit) {
        return run(
                origin,
                /* local= */ true,
                /* atomic= */ true,
                transaction -> {
                    if (!transaction.isNested()) {
                        return edit.in(transaction);
                    }
                    endSection(transaction.cut(null));
                    T result = edit.in(transaction);
                    endSection(transaction.cut(origin));
                    return result;
                });
    }

    private void endSection(Transaction.Section section) {
        List.copyOf(sectionListeners).forEach(listener -> listener.accept(section));
    }

    private void finish() {
        Objects.requireNonNull(current).finish();
        finished.add(current);
        current = null;
        clean();
    }

    /** Completes the finished transactions in order. Edits by observers are queued behind them. */
    private void clean() {
        if (cleaning) {
            return;
        }
        cleaning = true;
        RuntimeException thrown = null;
        try {
            for (Transaction completed = finished.poll(); completed != null; completed = finished.poll()) {
                thrown = end(completed, thrown);
            }
        } finally {
            cleaning = false;
        }
        if (thrown != null) {
            throw thrown;
        }
    }

    /**
     * Notifies all observers and listeners, even if one throws. Returns the first exception, which the caller rethrows.
     */
    private @Nullable RuntimeException end(Transaction completed, @Nullable RuntimeException before) {
        ListenerErrors errors = new ListenerErrors(before);
        for (Item rest : completed.split()) {
            rest.repairSplit();
        }
        if (observed) {
            Change.notifyObservers(completed, errors::tell);
        }
        // Listeners are only ever added, and one that is added meanwhile is not called.
        for (int i = 0, count = sectionListeners.size(); i < count; i++) {
            Consumer<? super Transaction.Section> listener = sectionListeners.get(i);
            errors.tell(() -> listener.accept(completed.lastSection()));
        }
        uncleaned.add(completed);
        if (finished.isEmpty()) {
            for (Transaction each : uncleaned) {
                each.cleanUp(collecting);
            }
            uncleaned.clear();
        }
        if (completed.hasContent()) {
            // All forms are encoded first, because a listener may edit the document.
            byte[] update = listeners.isEmpty() ? null : update(completed, StructWriter.format1());
            byte[] update2 = listeners2.isEmpty() ? null : update(completed, StructWriter.format2());
            DocumentProvider present = provider;
            if (present != null) {
                List<byte[]> parts = parts(completed, update);
                errors.tell(() -> present.updated(parts, completed.origin()));
            }
            notifyListeners(listeners, update, completed, errors);
            notifyListeners(listeners2, update2, completed, errors);
        }
        DocumentProvider storing = provider;
        if (storing != null) {
            completed.held().forEach(update -> errors.tell(() -> storing.held(update, completed.origin())));
        }
        SubDocuments event = completed.subDocuments();
        if (event != null) {
            List.copyOf(subDocumentListeners).forEach(listener -> errors.tell(() -> listener.accept(event)));
        }
        for (Transaction.ClockAdvance growth : completed.grown()) {
            growth.client.finishOldestTransaction();
        }
        return errors.first;
    }

    private static byte[] update(Transaction completed, StructWriter out) {
        StructCodec.write(out, completed);
        completed.deleted().write(out);
        return out.toBytes();
    }

    private static List<byte[]> parts(Transaction completed, byte @Nullable [] undivided) {
        if (completed.addedWeight() <= UNDIVIDED_WEIGHT_MAX) {
            // The provider keeps the array, and a listener may change its own.
            return List.of(undivided != null ? undivided.clone() : update(completed, StructWriter.format1()));
        }
        List<byte[]> parts = new UpdateParts(completed).rest(PART_BYTES);
        if (!completed.deleted().isEmpty()) {
            parts.add(completed.deleted().toIdRanges().toDeletions());
        }
        return parts;
    }

    /** Returns the document with its pending structs and deletions as updates that each depend only on earlier ones. */
    List<byte[]> stateInParts() {
        List<byte[]> parts = new UpdateParts(this, CRDT.writtenIds(this)).rest(PART_BYTES);
        if (!pending.isEmpty()) {
            StructWriter out = StructWriter.format1();
            StructCodec.write(out, UpdateMerger.of(List.of(pending.structs())));
            pending.deletions().write(out);
            parts.add(out.toBytes());
        }
        return parts;
    }

    HeldUpdates held() {
        return held;
    }

    private static void notifyListeners(
            List<UpdateListener> all, byte @Nullable [] update, Transaction completed, ListenerErrors errors) {
        if (update != null) {
            List.copyOf(all).forEach(listener -> errors.tell(() -> listener.updated(update, completed.origin())));
        }
    }

    /** Returns whether an observer of the transaction that is being reported has deleted the item. */
    boolean deletesLater(Item item) {
        return !finished.isEmpty() && finished.stream().anyMatch(later -> later.deletes(item));
    }

    private static final class ListenerErrors {
        private @Nullable RuntimeException first;

        ListenerErrors(@Nullable RuntimeException before) {
            first = before;
        }

        void tell(Runnable listener) {
            try {
                listener.run();
            } catch (RuntimeException thrown) {
                if (first == null) {
                    first = thrown;
                } else {
                    first.addSuppressed(thrown);
                }
            }
        }
    }

    /**
     * Applies an update in format 1 from another replica. If any dependency is missing, all of the update is held back until that
     * has arrived, and is not part of {@link #encodeState} meanwhile. Applying an update twice has no effect.
     *
     * @throws MalformedUpdate if the update is invalid; none of it is then applied
     * @throws DocumentFull if the document would exceed {@link #memoryBytesMax()}
     */
    public void apply(byte[] update) {
        apply(update, null);
    }

    /** Like {@link #apply(byte[])}, with an origin that is passed to observers and listeners. */
    public void apply(byte[] update, @Nullable Object origin) {
        applyOrHold(() -> StructReader.format1(update), origin);
    }

    /** Like {@link #apply(byte[], Object)}, for update format 2. */
    public void applyV2(byte[] update, @Nullable Object origin) {
        applyOrHold(() -> StructReader.format2(update), origin);
    }

    private void applyOrHold(Supplier<StructReader> opening, @Nullable Object origin) {
        runRemote(origin, transaction -> {
            Bytes waiting = integrateOrHold(DecodedUpdate.read(opening.get(), store), transaction);
            release(transaction);
            if (waiting != null && held.contains(waiting)) {
                transaction.held(waiting.backingArray());
            }
        });
    }

    /** Applies a complete difference. Its deletions count against its insertions, so a full document can still be replaced. */
    void apply(DecodedUpdate difference, @Nullable Object origin) {
        runRemote(origin, transaction -> {
            if (!difference.missingDependencies().isEmpty()) {
                throw new MalformedUpdate("the difference depends on an update that it does not contain");
            }
            transaction.weightMax = store.weightMax;
            transaction.hasAppliedUpdate = true;
            // Splits are not limited here, because the whole transaction is.
            long most = store.weightMax;
            store.weightMax = difference.structs().isEmpty() ? most : Long.MAX_VALUE;
            try {
                integrate(difference, transaction);
                release(transaction);
            } finally {
                store.weightMax = most;
            }
        });
    }

    /**
     * Like {@link #apply(byte[], Object)}, but as in Yjs: only the insertions and deletions that lack a dependency stay pending, so
     * readers may see half of an edit. Use it to load the state of a replica that had pending updates.
     */
    void applyPartially(byte[] update, @Nullable Object origin) {
        runRemote(origin, transaction -> {
            DecodedUpdate decoded = DecodedUpdate.read(update, store);
            makeRoom(StructCodec.weightOfNewStructs(decoded.structs()));
            transaction.hasAppliedUpdate = true;
            integrate(decoded, transaction);
            release(transaction);
        });
    }

    private void runRemote(@Nullable Object origin, Consumer<Transaction> integration) {
        run(
                origin,
                /* local= */ false,
                /* atomic= */ true,
                transaction -> {
                    long ownClock = own.nextClock();
                    integration.accept(transaction);
                    if (spareClientIds != null && own.nextClock() > ownClock) {
                        long id = spareClientIds.getAsLong();
                        while (store.known(id) != null) {
                            id = spareClientIds.getAsLong();
                        }
                        own = store.of(id);
                    }
                    return true;
                });
    }

    /** Returns the update in format 1 if it is held back. A repetition counts too, because its origin may differ. */
    private @Nullable Bytes integrateOrHold(DecodedUpdate update, Transaction transaction) {
        List<StructId> missing = update.missingDependencies();
        makeRoom(StructCodec.weightOfNewStructs(update.structs()));
        transaction.hasAppliedUpdate = true;
        if (!missing.isEmpty()) {
            return held.add(update, missing, transaction);
        }
        integrate(update, transaction);
        return null;
    }

    private void integrate(DecodedUpdate decoded, Transaction transaction) {
        StructIntegrator.integrate(transaction, decoded.structs()).forEach((client, row) -> {
            pending.add(client, row);
            store.advanced(client);
        });
        delete(transaction, decoded.deleted());
    }

    /** Applies the pending and the held updates whose dependencies have arrived. */
    private void release(Transaction transaction) {
        List<Bytes> ready;
        do {
            for (ClientStructs client = store.nextAdvanced(); client != null; client = store.nextAdvanced()) {
                pending.resume(client, transaction);
                DeleteSet known = pending.takeDeletions(client);
                if (known != null) {
                    delete(transaction, known);
                }
                held.advanced(client);
            }
            ready = held.takeReady(transaction);
            for (Bytes update : ready) {
                integrateOrHold(DecodedUpdate.read(update.backingArray(), store), transaction);
            }
        } while (!ready.isEmpty());
        dropIfBeyond(store.weightMax);
    }

    /** Makes room for an update. Pending structs are discarded first, because their dependencies may never arrive. */
    private void makeRoom(long more) {
        if (more > 0 && store.weight() + more > store.weightMax) {
            throw new DocumentFull(store.weightMax);
        }
        dropIfBeyond(store.weightMax - more);
    }

    private void dropIfBeyond(long most) {
        if (memoryBytes() > most) {
            dropPending();
        }
    }

    private void dropPending() {
        if (hasPendingUpdates()) {
            pending.clear();
            held.clear();
            dropped++;
        }
    }

    private void delete(Transaction transaction, DeleteSet ranges) {
        for (ClientStructs client : ranges.clients()) {
            DeleteSet.ClockRanges spans = ranges.of(client);
            for (int i = 0; i < spans.size(); i++) {
                delete(transaction, client, spans.from(i), spans.until(i));
            }
        }
    }

    /** Deletes the known part of a clock range, and keeps the rest as a pending deletion. */
    private void delete(Transaction transaction, ClientStructs client, long from, long until) {
        long known = client.nextClock();
        if (until > Math.max(from, known)) {
            pending.addDeletion(client, Math.max(from, known), until);
        }
        long end = Math.min(until, known);
        if (from >= end) {
            return;
        }
        // Splitting items needs memory too. A full document allows an eighth more for that, because deletions let it
        // shrink.
        if (store.weight() - store.weightMax > store.weightMax / 8 && cuts(client, from, end)) {
            throw new DocumentFull(store.weightMax);
        }
        int at = client.find(from);
        if (client.at(at) instanceof Item item && !item.isDeleted() && item.clock < from) {
            client.insert(++at, item.split(transaction, from - item.clock));
        }
        for (; at < client.size() && client.at(at).clock < end; at++) {
            if (client.at(at) instanceof Item item && !item.isDeleted()) {
                if (end < item.end()) {
                    client.insert(at + 1, item.split(transaction, end - item.clock));
                }
                item.delete(transaction);
            }
        }
    }

    private static boolean cuts(ClientStructs client, long from, long until) {
        Struct first = client.at(client.find(from));
        Struct last = client.at(client.find(until - 1));
        return (!first.isDeleted() && first.clock < from) || (!last.isDeleted() && last.end() > until);
    }

    /** Returns the whole document as an update in format 1. */
    public byte[] encodeState() {
        return difference(StructWriter.format1(), Map.of());
    }

    /** Like {@link #encodeState}, in the more compact format 2. */
    public byte[] encodeStateV2() {
        return difference(StructWriter.format2(), Map.of());
    }

    /**
     * Returns the update, in format 1, that the replica with the given {@link #stateVector} lacks. It contains all
     * deletions, because a state vector does not cover them.
     *
     * @throws MalformedUpdate if the state vector is invalid
     */
    public byte[] encodeDiff(byte[] stateVector) {
        return difference(StructWriter.format1(), readVector(new ByteReader(stateVector)));
    }

    /** Like {@link #encodeDiff(byte[])}, in format 2. */
    public byte[] encodeDiffV2(byte[] stateVector) {
        return difference(StructWriter.format2(), readVector(new ByteReader(stateVector)));
    }

    private byte[] difference(StructWriter out, Map<Long, Long> known) {
        DeleteSet deleted = DeleteSet.deletedIn(store);
        if (pending.isEmpty()) {
            StructCodec.write(out, store, client -> known.getOrDefault(client.id, 0L));
        } else {
            deleted.addAll(pending.deletions());
            StructCodec.write(out, UpdateMerger.withPending(store, pending.structs(), known));
        }
        deleted.write(out);
        return out.toBytes();
    }

    /**
     * Returns the state vector: the next expected clock of each client. Another replica computes the missing updates
     * from it.
     */
    public byte[] stateVector() {
        ByteWriter out = new ByteWriter();
        List<ClientStructs> writers = store.writers();
        out.varUint(writers.size());
        for (ClientStructs client : writers) {
            out.varUint(client.id);
            out.varUint(client.nextClock());
        }
        return out.toBytes();
    }

    static Map<Long, Long> readVector(ByteReader in) {
        Map<Long, Long> known = new HashMap<>();
        for (int left = in.count(); left > 0; left--) {
            in.weigh(Struct.WEIGHT);
            known.put(in.varUint(), in.varUint());
        }
        return known;
    }

    /** Returns whether updates are pending because their dependencies have not arrived. */
    public boolean hasPendingUpdates() {
        return !pending.isEmpty() || !held.isEmpty();
    }
}

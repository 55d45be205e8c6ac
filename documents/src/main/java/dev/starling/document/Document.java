package dev.starling.document;

import dev.starling.document.wire.ByteReader;
import dev.starling.document.wire.ByteWriter;
import dev.starling.document.wire.MalformedUpdate.DocumentFull;
import dev.starling.document.wire.StructReader;
import dev.starling.document.wire.StructWriter;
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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A document that several people change at the same time, each in a copy of his own, and that ends equal for all who have got the same
 * updates, in whatever order. It speaks the formats of Yjs 13. For one thread at a time; what brings updates to others is somebody
 * else's job.
 *
 * <pre>{@code
 * Document mine = new Document(random.nextLong(1, 1L << 32));
 * mine.onUpdate((update, origin) -> send(update));
 * mine.text("plan").insert(0, "Hello");
 * }</pre>
 */
public final class Document {
    private static final long CLIENT_MAX = (1L << 53) - 1;

    /** Takes what others need to get. */
    @FunctionalInterface
    public interface UpdateListener {
        /**
         * Something has changed.
         *
         * @param update in the format that was asked for
         * @param origin what was given with the edit or the update that caused it
         */
        void updated(byte[] update, @Nullable Object origin);
    }

    /** What is told of documents within this one. */
    public record SubDocuments(Set<SubDocument> added, Set<SubDocument> removed) {}

    private final Store store;
    private final Map<String, Node> roots = new LinkedHashMap<>();
    private final boolean collecting;
    private final Replica own;
    private final Pending pending = new Pending();
    private final List<UpdateListener> listeners = new ArrayList<>();
    private final List<UpdateListener> listeners2 = new ArrayList<>();
    private final List<Consumer<? super SubDocuments>> subDocumentListeners = new ArrayList<>();
    private final List<Consumer<? super Transaction>> endings = new ArrayList<>();
    private final Deque<Transaction> finished = new ArrayDeque<>(1);
    /** Over, but what they have deleted and cut stays as it is while observers have to hear of later ones. */
    private final List<Transaction> uncleaned = new ArrayList<>();

    private long transactions;
    private long dropped;
    private @Nullable Transaction current;
    private boolean cleaning;
    /** Whether one of its types has ever had an observer. */
    private boolean observed;

    /**
     * An empty document.
     *
     * @param client who writes here: drawn at random, never used by another copy and never again after a restart
     */
    public Document(long client) {
        this(client, true);
    }

    /** @param collecting whether deleted content is let go; snapshots of the past need it */
    public Document(long client, boolean collecting) {
        if (client < 0 || client > CLIENT_MAX) {
            throw new IllegalArgumentException("a client is a number from 0 to 2^53 - 1, not " + client);
        }
        store = new Store(client);
        own = store.of(client);
        this.collecting = collecting;
    }

    /** Who writes here. */
    public long client() {
        return own.id;
    }

    /** Bytes of memory that it takes, about, with what waits. */
    public long weight() {
        return store.weight() + pending.weight();
    }

    /** How far updates may raise its {@link #weight}; 256 MiB unless it is set. One's own edits are never refused. */
    public long weightMax() {
        return store.weightMax;
    }

    public void weightMax(long bytes) {
        store.weightMax = bytes;
    }

    /** How often what waited was given up for want of memory. Others send it again when they get the state vector. */
    public long dropped() {
        return dropped;
    }

    Replica own() {
        return own;
    }

    Store store() {
        return store;
    }

    void observed() {
        observed = true;
    }

    boolean isCollecting() {
        return collecting;
    }

    /** The text of a name, which is there for everybody who opens it. */
    public SharedText text(String name) {
        return (SharedText) open(name, Node.Kind.TEXT);
    }

    public SharedArray array(String name) {
        return (SharedArray) open(name, Node.Kind.ARRAY);
    }

    public SharedMap map(String name) {
        return (SharedMap) open(name, Node.Kind.MAP);
    }

    /** XML without an element around it, as editors have their documents. */
    public XmlFragment xml(String name) {
        return (XmlFragment) open(name, Node.Kind.FRAGMENT);
    }

    public XmlElement element(String name) {
        return (XmlElement) open(name, Node.Kind.ELEMENT);
    }

    public SharedText xmlText(String name) {
        return (SharedText) open(name, Node.Kind.XML_TEXT);
    }

    private SharedType open(String name, Node.Kind kind) {
        Node node = root(LocalValues.string(name));
        node.open(kind);
        return node.view();
    }

    /** A root, of whatever kind. */
    Node root(String name) {
        Node present = roots.get(name);
        if (present == null) {
            present = new Node(Node.Kind.UNKNOWN, name);
            present.rootOf(this);
            roots.put(name, present);
            store.weigh(present.weight());
        }
        return present;
    }

    /** Tells of every change in format 1, also of those that come from others. */
    public void onUpdate(UpdateListener listener) {
        listeners.add(listener);
    }

    /** The same in format 2. */
    public void onUpdate2(UpdateListener listener) {
        listeners2.add(listener);
    }

    public void onSubDocuments(Consumer<? super SubDocuments> listener) {
        subDocumentListeners.add(listener);
    }

    /** Told after each transaction, before anything is let go. */
    void onEnd(Consumer<? super Transaction> listener) {
        endings.add(listener);
    }

    /** Makes several edits one change. */
    public void transact(Runnable edits) {
        transact(null, edits);
    }

    /** @param origin is handed to those who hear of the change; may tell one's own from others' */
    public void transact(@Nullable Object origin, Runnable edits) {
        edit(origin, transaction -> {
            edits.run();
            return true;
        });
    }

    /** An edit in a transaction. */
    @FunctionalInterface
    interface Edit<T> {
        T in(Transaction transaction);
    }

    <T> T edit(@Nullable Object origin, Edit<T> edit) {
        return run(origin, true, edit);
    }

    private <T> T run(@Nullable Object origin, boolean local, Edit<T> edit) {
        Transaction joined = current;
        if (joined != null) {
            return edit.in(joined);
        }
        Transaction transaction = new Transaction(this, transactions++, origin, local);
        current = transaction;
        try {
            return edit.in(transaction);
        } finally {
            finish();
        }
    }

    /** An edit that joins no other: a transaction that is open ends before it, and goes on as a new one after it. */
    <T> T editApart(Object origin, Edit<T> edit) {
        Transaction around = current;
        if (around == null) {
            return edit(origin, edit);
        }
        try {
            finish();
            return edit(origin, edit);
        } finally {
            current = new Transaction(this, transactions++, around.origin(), around.isLocal());
        }
    }

    private void finish() {
        finished.add(Objects.requireNonNull(current));
        current = null;
        clean();
    }

    /** Ends what is over; observers may edit, which comes after that. */
    private void clean() {
        if (cleaning) {
            return;
        }
        cleaning = true;
        RuntimeException thrown = null;
        try {
            for (Transaction over = finished.poll(); over != null; over = finished.poll()) {
                thrown = end(over, thrown);
            }
        } finally {
            cleaning = false;
        }
        if (thrown != null) {
            throw thrown;
        }
    }

    /** Everybody is told, also where one throws; the first of what was thrown goes on at the end. */
    private @Nullable RuntimeException end(Transaction over, @Nullable RuntimeException before) {
        Told told = new Told(before);
        for (Item rest : over.split()) {
            rest.mendCut();
        }
        if (observed) {
            Change.tell(over, told::tell);
        }
        for (Consumer<? super Transaction> listener : List.copyOf(endings)) {
            told.tell(() -> listener.accept(over));
        }
        uncleaned.add(over);
        if (finished.isEmpty()) {
            for (Transaction each : uncleaned) {
                Cleaning.after(each, collecting);
            }
            uncleaned.clear();
        }
        if (over.hasContent()) {
            // Both before anybody hears of it, who may edit.
            byte[] update = listeners.isEmpty() ? null : update(over, StructWriter.format1());
            byte[] update2 = listeners2.isEmpty() ? null : update(over, StructWriter.format2());
            tell(listeners, update, over, told);
            tell(listeners2, update2, over, told);
        }
        if (!over.added().isEmpty() || !over.removed().isEmpty()) {
            SubDocuments news = new SubDocuments(Set.copyOf(over.added()), Set.copyOf(over.removed()));
            List.copyOf(subDocumentListeners).forEach(listener -> told.tell(() -> listener.accept(news)));
        }
        for (Transaction.Growth growth : over.grown()) {
            growth.client.settle();
        }
        return told.first;
    }

    private static byte[] update(Transaction over, StructWriter out) {
        Structs.write(out, over);
        over.deleted().write(out);
        return out.toBytes();
    }

    private static void tell(List<UpdateListener> all, byte @Nullable [] update, Transaction over, Told told) {
        if (update != null) {
            List.copyOf(all).forEach(listener -> told.tell(() -> listener.updated(update, over.origin())));
        }
    }

    /** Whether it was deleted by an observer of the transaction that is being told of. */
    boolean deletesLater(Item item) {
        return !finished.isEmpty() && finished.stream().anyMatch(later -> later.deletes(item));
    }

    private static final class Told {
        private @Nullable RuntimeException first;

        Told(@Nullable RuntimeException before) {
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
     * Takes in an update of another copy, in format 1. What needs something that has not come yet waits for it.
     *
     * @throws dev.starling.document.wire.MalformedUpdate when it is none; what came before the mistake may have been taken in
     * @throws DocumentFull when it would take more than {@link #weightMax}
     */
    public void apply(byte[] update) {
        apply(update, null);
    }

    public void apply(byte[] update, @Nullable Object origin) {
        apply(() -> StructReader.format1(update), origin);
    }

    /** The same in format 2. */
    public void apply2(byte[] update, @Nullable Object origin) {
        apply(() -> StructReader.format2(update), origin);
    }

    private void apply(Supplier<StructReader> opening, @Nullable Object origin) {
        run(origin, false, transaction -> {
            boolean local = transaction.isLocal();
            // Also within a transaction of ours: nobody knows at which indices others have written.
            transaction.local(false);
            try {
                takeIn(opening.get(), transaction);
            } finally {
                transaction.local(local);
            }
            return true;
        });
    }

    private void takeIn(StructReader in, Transaction transaction) {
        in.in().allow(store.weightMax);
        Map<Replica, List<Struct>> structs = Structs.read(in, store);
        makeRoom(Structs.weightOfNews(structs));
        pending.add(Arrivals.integrate(transaction, structs));
        Ranges waiting = pending.takeDeletions();
        try {
            Ranges.read(in, store, (client, from, length) -> delete(transaction, client, from, from + length));
        } finally {
            delete(transaction, waiting);
            while (pending.isReady()) {
                pending.add(Arrivals.integrate(transaction, pending.take()));
                delete(transaction, pending.takeDeletions());
            }
            dropIfBeyond(store.weightMax);
        }
    }

    /** What waits may wait for ever, and makes way. */
    private void makeRoom(long more) {
        if (more > 0 && store.weight() + more > store.weightMax) {
            throw new DocumentFull(store.weightMax);
        }
        dropIfBeyond(store.weightMax - more);
    }

    private void dropIfBeyond(long most) {
        if (!pending.isEmpty() && weight() > most) {
            pending.take();
            pending.takeDeletions();
            dropped++;
        }
    }

    private void delete(Transaction transaction, Ranges ranges) {
        for (Replica client : ranges.clients()) {
            Ranges.Spans spans = ranges.of(client);
            for (int i = 0; i < spans.size(); i++) {
                delete(transaction, client, spans.from(i), spans.until(i));
            }
        }
    }

    /** Deletes what is known of a range; the rest waits. */
    private void delete(Transaction transaction, Replica client, long from, long until) {
        long known = client.next();
        if (until > Math.max(from, known)) {
            pending.deletions().add(client, Math.max(from, known), until - Math.max(from, known));
        }
        long end = Math.min(until, known);
        if (from >= end) {
            return;
        }
        // Cuts take memory, too; a full document has room for some, since deleting is what makes it smaller.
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

    private static boolean cuts(Replica client, long from, long until) {
        Struct first = client.at(client.find(from));
        Struct last = client.at(client.find(until - 1));
        return (!first.isDeleted() && first.clock < from) || (!last.isDeleted() && last.end() > until);
    }

    /** The whole document as an update in format 1, with what waits. */
    public byte[] state() {
        return difference(StructWriter.format1(), Map.of());
    }

    /** The same in format 2, which is smaller. */
    public byte[] state2() {
        return difference(StructWriter.format2(), Map.of());
    }

    /** What somebody lacks whose {@link #stateVector} this is. All deletions are in it, since the vector does not tell of them. */
    public byte[] difference(byte[] stateVector) {
        return difference(StructWriter.format1(), readVector(new ByteReader(stateVector)));
    }

    /** The same in format 2. */
    public byte[] difference2(byte[] stateVector) {
        return difference(StructWriter.format2(), readVector(new ByteReader(stateVector)));
    }

    private byte[] difference(StructWriter out, Map<Long, Long> known) {
        Ranges deleted = Ranges.deletedIn(store);
        if (pending.isEmpty()) {
            Structs.write(out, store, client -> known.getOrDefault(client.id, 0L));
        } else {
            deleted.addAll(pending.deletions());
            Structs.write(out, Union.withPending(store, pending.structs(), known));
        }
        deleted.write(out);
        return out.toBytes();
    }

    /** How much is known here of each client: by it others find out what is missing. */
    public byte[] stateVector() {
        ByteWriter out = new ByteWriter();
        List<Replica> writers = store.writers();
        out.varUint(writers.size());
        for (Replica client : writers) {
            out.varUint(client.id);
            out.varUint(client.next());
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

    /** Whether something has come that waits for what others have not sent yet. */
    public boolean isWaiting() {
        return !pending.isEmpty();
    }
}

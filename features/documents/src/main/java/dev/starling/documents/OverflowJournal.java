package dev.starling.documents;

import dev.starling.core.Bytes;
import dev.starling.identity.Hashes;
import dev.starling.peer.PeerStore;
import dev.starling.peer.ProtocolStore;
import dev.starling.peer.journal.Journal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The journal of a document in a store whose shelves have size limits, such as an application's own. Not thread-safe.
 *
 * <p>A small document stays on its own shelf. Once its snapshot might not fit there, further updates become the records of numbered overflow
 * shelves, which are read up to the first empty one. A snapshot that fits again makes them obsolete. They are emptied only after it is
 * durable; if that is never seen, their updates are applied again at the next load, which changes nothing.
 */
final class OverflowJournal implements Journal {
    /** A snapshot can be larger than the updates that it replaces, so this leaves a wide margin. */
    private static final int SNAPSHOT_BYTES_MAX = ProtocolStore.BLOB_BYTES_MAX / 2;

    private static final String PREFIX = "ovf-";
    private static final int HASH_CHARS = 28;

    private static final class Overflow {
        final String name;
        final ProtocolStore shelf;
        final List<Bytes> records;
        long bytes;

        Overflow(String name, ProtocolStore shelf) {
            this.name = name;
            this.shelf = shelf;
            records = new ArrayList<>(shelf.records());
            bytes = ShelfJournal.size(records);
        }
    }

    private final PeerStore store;
    private final String name;
    private final ShelfJournal first;
    private final List<Overflow> overflows = new ArrayList<>();
    /** Present while the overflow shelves are obsolete; true once the snapshot that replaces them is durable. */
    private @Nullable AtomicBoolean replaced;

    OverflowJournal(PeerStore store, String name) {
        this.store = store;
        this.name = name;
        first = new ShelfJournal(store.protocolStore(name));
        Overflow next = openNext();
        for (; !next.records.isEmpty(); next = openNext()) {
            overflows.add(next);
        }
        store.releaseProtocolStore(next.name);
    }

    private Overflow openNext() {
        byte[] hash = Hashes.sha256(Bytes.utf8(name + "/" + overflows.size()).backingArray());
        String next = PREFIX + Bytes.wrap(hash).hex().substring(0, HASH_CHARS);
        return new Overflow(next, store.protocolStore(next));
    }

    @Override
    public void read(Reader reader) {
        first.read(reader);
        UpdateRecords.join(
                        overflows.stream().flatMap(one -> one.records.stream()).toList())
                .forEach(reader::onEntry);
    }

    @Override
    public boolean isEmpty() {
        return first.isEmpty() && overflows.isEmpty();
    }

    @Override
    public boolean append(Bytes entry) {
        return appendGroup(List.of(entry));
    }

    @Override
    public boolean appendGroup(List<Bytes> entries) {
        long bytes = entries.stream().mapToLong(Bytes::length).sum();
        removeObsolete();
        if (overflows.isEmpty() || replaced != null) {
            if (bytes <= ShelfJournal.RECORD_BYTES_TOTAL_MAX && first.appendGroup(entries)) {
                return true;
            }
            if (first.shelfBytes() + bytes <= SNAPSHOT_BYTES_MAX) {
                return false;
            }
        }
        overflow(entries);
        return true;
    }

    /** Appends entries that no snapshot can replace. */
    void appendAnyway(List<Bytes> entries) {
        if (!entries.isEmpty() && !appendGroup(entries)) {
            overflow(entries);
        }
    }

    private void overflow(List<Bytes> entries) {
        replaced = null;
        entries.forEach(entry -> UpdateRecords.split(entry).forEach(this::add));
    }

    private void add(Bytes record) {
        long bytes = ShelfJournal.size(List.of(record));
        while (overflows.isEmpty() || overflows.getLast().bytes + bytes > ShelfJournal.RECORD_BYTES_TOTAL_MAX) {
            overflows.add(openNext());
        }
        Overflow last = overflows.getLast();
        last.shelf.add(record);
        last.records.add(record);
        last.bytes += bytes;
    }

    @Override
    public boolean replace(Bytes entry) {
        if (!first.replace(entry)) {
            return false;
        }
        if (!overflows.isEmpty()) {
            AtomicBoolean durable = new AtomicBoolean(entry.isEmpty());
            replaced = durable;
            store.whenDurable(written -> durable.compareAndSet(false, written));
            removeObsolete();
        }
        return true;
    }

    private void removeObsolete() {
        if (replaced == null || !replaced.get()) {
            return;
        }
        replaced = null;
        while (!overflows.isEmpty()) {
            Overflow last = overflows.removeLast();
            last.records.forEach(last.shelf::remove);
            store.releaseProtocolStore(last.name);
        }
    }

    /** Releases the overflow shelves. The caller releases the document's own. */
    void close() {
        removeObsolete();
        overflows.forEach(one -> store.releaseProtocolStore(one.name));
    }
}

package dev.starling.documents;

import dev.starling.core.Bytes;
import dev.starling.internal.host.spi.InternalProtocolStore;
import dev.starling.internal.host.store.Journal;
import dev.starling.internal.host.store.LateLoad;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * The journal of a document. Format 1 stored a snapshot as the protocol store's blob, and later updates as its records. They are read
 * before the store's own journal, and the next snapshot removes them. Not thread-safe.
 */
final class MigratingJournal implements Journal {
    private final InternalProtocolStore store;
    private final Journal journal;
    private final List<Bytes> records;

    MigratingJournal(InternalProtocolStore store) {
        this.store = store;
        journal = store.journal();
        records = new ArrayList<>(store.records());
    }

    @Override
    public void read(Reader reader) {
        if (store.isDamaged()) {
            reader.onDamage(/* repaired= */ false);
        }
        if (!store.readBlob().isEmpty()) {
            reader.onEntry(store.readBlob());
        }
        UpdateRecords.join(records).forEach(reader::onEntry);
        journal.read(reader);
    }

    @Override
    public boolean isEmpty() {
        return !store.isIncomplete() && store.readBlob().isEmpty() && records.isEmpty() && journal.isEmpty();
    }

    @Override
    public void replace(List<Bytes> entries) {
        journal.replace(entries);
        removeFormat1(entries.isEmpty());
    }

    /** The store makes the journal durable before these changes. Data that could not be read stays until the next start. */
    private void removeFormat1(boolean deleting) {
        if (!store.isIncomplete()) {
            if (deleting || !store.readBlob().isEmpty() || !records.isEmpty()) {
                store.writeBlob(Bytes.EMPTY);
            }
            records.forEach(store::remove);
            records.clear();
        }
    }

    @Override
    public boolean append(List<Bytes> entries) {
        return journal.append(entries);
    }

    @Override
    public long joinLast(int count, Function<List<Bytes>, Bytes> join) {
        return journal.joinLast(count, join);
    }

    @Override
    public void verify() {
        journal.verify();
    }

    @Override
    public Status status() {
        return journal.status();
    }

    @Override
    public void retryRead(LateLoad<List<Bytes>> receiver) {
        journal.retryRead(receiver);
    }
}

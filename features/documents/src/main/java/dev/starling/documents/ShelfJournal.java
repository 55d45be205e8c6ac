package dev.starling.documents;

import dev.starling.core.Bytes;
import dev.starling.internal.host.spi.InternalProtocolStore;
import dev.starling.internal.host.store.Journal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The journal of a document. Format 1 stored a snapshot as the shelf's blob, and later updates as its records. They are read before the
 * shelf's own journal, and the next snapshot removes them. Not thread-safe.
 */
final class ShelfJournal implements Journal {
    private final InternalProtocolStore shelf;
    private final Journal journal;
    private final List<Bytes> records;

    ShelfJournal(InternalProtocolStore shelf) {
        this.shelf = shelf;
        journal = shelf.journal();
        records = new ArrayList<>(shelf.records());
    }

    @Override
    public void read(Reader reader) {
        if (shelf.isDamaged()) {
            reader.onDamage(/* repaired= */ false);
        }
        if (!shelf.readBlob().isEmpty()) {
            reader.onEntry(shelf.readBlob());
        }
        UpdateRecords.join(records).forEach(reader::onEntry);
        journal.read(reader);
    }

    @Override
    public boolean isEmpty() {
        return !shelf.isIncomplete() && shelf.readBlob().isEmpty() && records.isEmpty() && journal.isEmpty();
    }

    @Override
    public void replaceByGroup(List<Bytes> entries) {
        journal.replaceByGroup(entries);
        removeFormat1(entries.isEmpty());
    }

    /** The store makes the journal durable before these changes. Data that could not be read stays until the next start. */
    private void removeFormat1(boolean deleting) {
        if (!shelf.isIncomplete()) {
            if (deleting || !shelf.readBlob().isEmpty() || !records.isEmpty()) {
                shelf.writeBlob(Bytes.EMPTY);
            }
            records.forEach(shelf::remove);
            records.clear();
        }
    }

    @Override
    public boolean appendGroup(List<Bytes> entries) {
        return journal.appendGroup(entries);
    }

    @Override
    public long queuedBytes() {
        return journal.queuedBytes();
    }

    @Override
    public void verify() {
        journal.verify();
    }

    @Override
    public boolean isLost() {
        return journal.isLost();
    }

    @Override
    public long losses() {
        return journal.losses();
    }

    @Override
    public boolean hasUnread() {
        return journal.hasUnread();
    }

    @Override
    public Optional<List<Bytes>> reread() {
        return journal.reread();
    }

    @Override
    public void markRead() {
        journal.markRead();
    }
}

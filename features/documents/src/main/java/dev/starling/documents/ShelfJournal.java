package dev.starling.documents;

import dev.starling.core.Bytes;
import dev.starling.peer.ProtocolStore;
import dev.starling.peer.journal.Journal;
import dev.starling.peer.journal.PartialLoad;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The journal of a document's shelf. Not thread-safe.
 *
 * <p>Format 1 stored a snapshot as the shelf's whole piece and later updates as its records. Those are always read. New updates go to the
 * shelf's own journal, and the next snapshot removes the format 1 data. A {@link ProtocolStore} without a journal, such as an
 * application's own, keeps using its records and its whole piece, which holds at most {@link ProtocolStore.BLOB_BYTES_MAX} bytes;
 * {@link OverflowJournal} continues on further shelves.
 */
final class ShelfJournal implements Journal {
    /** A shelf evicts its oldest records when it is full, so a snapshot is taken well before that. */
    static final int RECORD_BYTES_TOTAL_MAX = 3 << 20;
    /** An estimate of what a shelf needs for each record beside its content. */
    private static final int RECORD_OVERHEAD_BYTES = 64;

    private final ProtocolStore shelf;
    private final List<Bytes> records;
    private long recordBytes;

    ShelfJournal(ProtocolStore shelf) {
        this.shelf = shelf;
        records = new ArrayList<>(shelf.records());
        recordBytes = size(records);
    }

    static long size(List<Bytes> records) {
        return records.stream()
                .mapToLong(record -> record.length() + RECORD_OVERHEAD_BYTES)
                .sum();
    }

    /** Returns the size of the shelf's whole piece and records. */
    long shelfBytes() {
        return shelf.readBlob().length() + recordBytes;
    }

    @Override
    public void read(Reader reader) {
        if (shelf instanceof PartialLoad.OfRecords load && load.isDamaged()) {
            reader.onDamage(/* repaired= */ false);
        }
        if (!shelf.readBlob().isEmpty()) {
            reader.onEntry(shelf.readBlob());
        }
        UpdateRecords.join(records).forEach(reader::onEntry);
        if (shelf instanceof Source source) {
            source.journal().read(reader);
        }
    }

    @Override
    public boolean takesGroups() {
        return shelf instanceof Source source && source.journal().takesGroups();
    }

    @Override
    public boolean appendGroup(List<Bytes> entries) {
        return shelf instanceof Source source
                ? source.journal().appendGroup(entries)
                : Journal.super.appendGroup(entries);
    }

    @Override
    public void replaceByGroup(List<Bytes> entries) {
        ((Source) shelf).journal().replaceByGroup(entries);
        removeFormat1(entries.isEmpty());
    }

    @Override
    public long queuedBytes() {
        return shelf instanceof Source source ? source.journal().queuedBytes() : 0;
    }

    @Override
    public void verify() {
        if (shelf instanceof Source source) {
            source.journal().verify();
        }
    }

    @Override
    public boolean isEmpty() {
        return !isIncomplete()
                && shelf.readBlob().isEmpty()
                && records.isEmpty()
                && (!(shelf instanceof Source source) || source.journal().isEmpty());
    }

    @Override
    public boolean append(Bytes entry) {
        if (shelf instanceof Source source) {
            return source.journal().append(entry);
        }
        List<Bytes> added = UpdateRecords.split(entry);
        long bytes = recordBytes + size(added);
        if (bytes > RECORD_BYTES_TOTAL_MAX) {
            return false;
        }
        added.forEach(shelf::add);
        records.addAll(added);
        recordBytes = bytes;
        return true;
    }

    @Override
    public boolean replace(Bytes entry) {
        if (shelf instanceof Source source) {
            source.journal().replace(entry);
            removeFormat1(entry.isEmpty());
        } else if (entry.length() <= ProtocolStore.BLOB_BYTES_MAX) {
            shelf.writeBlob(entry);
            removeRecords();
        } else {
            return false;
        }
        return true;
    }

    /** The store makes the journal durable before these changes. Data that could not be read stays until the next start. */
    private void removeFormat1(boolean deleting) {
        if (!isIncomplete()) {
            if (deleting || !shelf.readBlob().isEmpty() || !records.isEmpty()) {
                shelf.writeBlob(Bytes.EMPTY);
            }
            removeRecords();
        }
    }

    private void removeRecords() {
        records.forEach(shelf::remove);
        records.clear();
        recordBytes = 0;
    }

    @Override
    public boolean isLost() {
        return shelf instanceof Source source && source.journal().isLost();
    }

    @Override
    public long losses() {
        return shelf instanceof Source source ? source.journal().losses() : 0;
    }

    @Override
    public boolean hasUnread() {
        return shelf instanceof Source source && source.journal().hasUnread();
    }

    @Override
    public Optional<List<Bytes>> reread() {
        return shelf instanceof Source source ? source.journal().reread() : Optional.empty();
    }

    @Override
    public void markRead() {
        if (shelf instanceof Source source) {
            source.journal().markRead();
        }
    }

    private boolean isIncomplete() {
        return shelf instanceof PartialLoad.OfRecords load && load.isIncomplete();
    }
}

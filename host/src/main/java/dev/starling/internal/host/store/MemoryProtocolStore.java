package dev.starling.internal.host.store;

import dev.starling.core.Bytes;
import dev.starling.internal.host.spi.InternalProtocolStore;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/** The store of a peer without a persistent store. */
public final class MemoryProtocolStore implements InternalProtocolStore {
    /** The capacity in a state folder. A DHT server never removes a record, and relies on this limit. */
    private static final int RECORDS_BYTES_MAX = 8 << 20;

    private final SequencedSet<Bytes> records = new LinkedHashSet<>();
    private final Journal journal = new MemoryJournal();
    private int bytes;
    private Bytes blob = Bytes.EMPTY;

    @Override
    public synchronized List<Bytes> records() {
        return List.copyOf(records);
    }

    @Override
    public synchronized void add(Bytes record) {
        bytes += records.add(InternalProtocolStore.requireValidRecord(record)) ? record.length() : 0;
        while (bytes > RECORDS_BYTES_MAX) {
            bytes -= records.removeFirst().length();
        }
    }

    @Override
    public synchronized void remove(Bytes record) {
        bytes -= records.remove(record) ? record.length() : 0;
    }

    @Override
    public synchronized Bytes readBlob() {
        return blob;
    }

    @Override
    public synchronized void writeBlob(Bytes content) {
        blob = InternalProtocolStore.requireValidBlob(content);
    }

    @Override
    public Journal journal() {
        return journal;
    }

    @Override
    public boolean isIncomplete() {
        return false;
    }

    @Override
    public boolean isDamaged() {
        return false;
    }

    @Override
    public void onLateBlob(LateLoad<Bytes> receiver) {}

    @Override
    public void onLateRecords(LateLoad<List<Bytes>> receiver) {}

    private static final class MemoryJournal implements Journal {
        private final List<Bytes> entries = new ArrayList<>();

        @Override
        public void read(Reader reader) {
            List.copyOf(entries).forEach(reader::onEntry);
        }

        @Override
        public boolean isEmpty() {
            return entries.isEmpty();
        }

        @Override
        public boolean appendGroup(List<Bytes> group) {
            entries.addAll(group);
            return true;
        }

        @Override
        public void replaceByGroup(List<Bytes> group) {
            entries.clear();
            entries.addAll(group);
        }
    }
}

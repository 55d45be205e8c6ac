package dev.starling.internal.host.spi;

import dev.starling.core.Bytes;
import dev.starling.internal.host.store.FileJournal;
import dev.starling.internal.host.store.Journal;
import dev.starling.internal.host.store.LateLoad;
import dev.starling.internal.host.store.LogFolder;
import dev.starling.internal.host.store.MemoryFolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/** A protocol's store in memory, for peers without a state folder. Its journal has the same code and format as one on a disk. */
public final class MemoryProtocolStore implements InternalProtocolStore {
    /** The capacity in a state folder. A DHT server never removes a record, and relies on this limit. */
    private static final int RECORDS_BYTES_MAX = 8 << 20;

    private final SequencedSet<Bytes> records = new LinkedHashSet<>();
    private final FileJournal journal = new FileJournal(new MemoryFolder(), this::writeJournal, warning -> {});
    private final LogFolder files = new MemoryFolder();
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
    public LogFolder files() {
        return files;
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

    private void writeJournal() {
        try {
            journal.write();
        } catch (IOException e) {
            throw new UncheckedIOException("a folder in memory has failed", e);
        }
    }
}

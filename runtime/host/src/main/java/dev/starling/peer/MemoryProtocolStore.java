package dev.starling.peer;

import dev.starling.core.Bytes;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/** The {@link ProtocolStore} of a peer without a persistent store. */
final class MemoryProtocolStore implements ProtocolStore {
    /** The capacity in a state folder. A DHT server never removes a record, and relies on this limit. */
    private static final int RECORDS_BYTES_MAX = 8 << 20;

    private final SequencedSet<Bytes> records = new LinkedHashSet<>();
    private int bytes;
    private Bytes blob = Bytes.EMPTY;

    @Override
    public synchronized List<Bytes> records() {
        return List.copyOf(records);
    }

    @Override
    public synchronized void add(Bytes record) {
        bytes += records.add(ProtocolStore.requireValidRecord(record)) ? record.length() : 0;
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
        blob = ProtocolStore.requireValidBlob(content);
    }
}

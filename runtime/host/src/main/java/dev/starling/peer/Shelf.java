package dev.starling.peer;

import dev.starling.core.Bytes;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/** @deprecated Use {@link ProtocolStore}. */
@Deprecated
public interface Shelf extends ProtocolStore {
    /** @deprecated Use {@link #BLOB_BYTES_MAX}. */
    @Deprecated
    int WHOLE_BYTES_MAX = BLOB_BYTES_MAX;

    /** @deprecated Use {@link #readBlob}. */
    @Deprecated
    Bytes whole();

    /** @deprecated Use {@link #writeBlob}. */
    @Deprecated
    void whole(Bytes content);

    @Override
    default Bytes readBlob() {
        return whole();
    }

    @Override
    default void writeBlob(Bytes content) {
        whole(content);
    }

    /** Returns a new in-memory implementation, for peers without a persistent store. */
    static Shelf inMemory() {
        return new Shelf() {
            // This is the capacity in a state folder. A DHT server never removes a record, and relies on this limit.
            private static final int RECORDS_BYTES_MAX = 8 << 20;

            private final SequencedSet<Bytes> records = new LinkedHashSet<>();
            private int bytes;
            private Bytes whole = Bytes.EMPTY;

            @Override
            public synchronized List<Bytes> records() {
                return List.copyOf(records);
            }

            @Override
            public synchronized void add(Bytes record) {
                bytes += records.add(checked(record)) ? record.length() : 0;
                while (bytes > RECORDS_BYTES_MAX) {
                    bytes -= records.removeFirst().length();
                }
            }

            @Override
            public synchronized void remove(Bytes record) {
                bytes -= records.remove(record) ? record.length() : 0;
            }

            @Override
            public synchronized Bytes whole() {
                return whole;
            }

            @Override
            public synchronized void whole(Bytes content) {
                whole = checkedWhole(content);
            }
        };
    }

    /** @deprecated Use {@link ProtocolStore#requireValidRecord}. */
    @Deprecated
    static Bytes checked(Bytes content) {
        return ProtocolStore.requireValidRecord(content);
    }

    /** @deprecated Use {@link ProtocolStore#requireValidBlob}. */
    @Deprecated
    static Bytes checkedWhole(Bytes content) {
        return ProtocolStore.requireValidBlob(content);
    }
}

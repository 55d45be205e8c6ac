package dev.starling.peer;

import dev.starling.core.Bytes;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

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
            private final Set<Bytes> records = new LinkedHashSet<>();
            private Bytes whole = Bytes.EMPTY;

            @Override
            public synchronized List<Bytes> records() {
                return List.copyOf(records);
            }

            @Override
            public synchronized void add(Bytes record) {
                records.add(checked(record));
            }

            @Override
            public synchronized void remove(Bytes record) {
                records.remove(record);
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

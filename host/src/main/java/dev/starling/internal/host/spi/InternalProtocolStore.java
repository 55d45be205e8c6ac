package dev.starling.internal.host.spi;

import dev.starling.core.Bytes;
import dev.starling.internal.host.store.Journal;
import dev.starling.internal.host.store.LateLoad;
import dev.starling.internal.host.store.LogFolder;
import dev.starling.peer.PeerException;
import dev.starling.peer.ProtocolStore;
import java.util.List;

/** A protocol's store with its journal, and with the results of reads that have failed. */
@SuppressWarnings("exports") // A module sees only those of the named types that it uses.
public interface InternalProtocolStore extends ProtocolStore {
    /**
     * Returns the internal view of a store.
     *
     * @throws PeerException with {@code UNSUPPORTED} if Starling has not created it
     */
    static InternalProtocolStore of(ProtocolStore store) {
        return Internals.cast(store, InternalProtocolStore.class);
    }

    /** Returns the journal, which has no size limit. */
    Journal journal();

    /** Returns a thread-safe folder for files that the protocol manages itself. The store neither writes nor restores them. */
    LogFolder files();

    /** Returns whether the store continues without content that it could not read, which must not be taken for absent. */
    boolean isIncomplete();

    /** Returns whether the blob or some records were left out because they are damaged. */
    boolean isDamaged();

    void onLateBlob(LateLoad<Bytes> receiver);

    /** The receiver can get records that it already has. */
    void onLateRecords(LateLoad<List<Bytes>> receiver);

    /**
     * Validates the length of a record and returns the record.
     *
     * @throws IllegalArgumentException if the record is empty or longer than {@link #RECORD_BYTES_MAX}
     */
    static Bytes requireValidRecord(Bytes record) {
        if (record.isEmpty() || record.length() > RECORD_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "a record must have 1 to " + RECORD_BYTES_MAX + " bytes, not " + record.length());
        }
        return record;
    }

    /**
     * Validates the length of a blob and returns the blob.
     *
     * @throws IllegalArgumentException if the blob is longer than {@link #BLOB_BYTES_MAX}
     */
    static Bytes requireValidBlob(Bytes content) {
        if (content.length() > BLOB_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "a stored blob may have at most " + BLOB_BYTES_MAX + " bytes, not " + content.length());
        }
        return content;
    }
}

package dev.starling.peer;

import dev.starling.core.Bytes;
import java.util.List;

/**
 * A named persistent store for one protocol, obtained from {@link PeerStore#protocolStore}. It holds a set of small records and
 * one larger blob that is replaced as a whole.
 *
 * <p>This type is thread-safe. Writes never wait for the disk, and {@link PeerStore#whenDurable} reports when they are
 * durable.
 */
public interface ProtocolStore {
    /** The maximum length of a record, in bytes. */
    int RECORD_BYTES_MAX = 4096;

    /** The maximum length of the blob, in bytes. */
    int BLOB_BYTES_MAX = 16 << 20;

    /**
     * Returns the records of the previous run, oldest first. A persistent store omits records that were added or
     * removed since it was opened.
     */
    List<Bytes> records();

    /**
     * Adds a record unless an equal one exists. If the store is full, the oldest records are evicted.
     *
     * @throws IllegalArgumentException if the record is empty or longer than {@link #RECORD_BYTES_MAX}
     */
    void add(Bytes record);

    /** Removes a record if it exists. */
    void remove(Bytes record);

    /** Returns the blob that was last written in this or an earlier run, or empty bytes if there is no blob. */
    Bytes readBlob();

    /**
     * Replaces the blob. The new blob becomes durable before any later removal of a record does.
     *
     * @throws IllegalArgumentException if the blob is longer than {@link #BLOB_BYTES_MAX}
     */
    void writeBlob(Bytes content);

    /** Returns a new in-memory implementation, for peers without a persistent store. */
    static ProtocolStore inMemory() {
        return new MemoryProtocolStore();
    }

    /**
     * Validates the length of a record and returns the record. This is a helper for implementations.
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
     * Validates the length of a blob and returns the blob. This is a helper for implementations.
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

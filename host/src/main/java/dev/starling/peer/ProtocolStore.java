package dev.starling.peer;

import dev.starling.core.Bytes;
import java.util.List;

/**
 * A named persistent store for one protocol, obtained from {@link PeerStore#protocolStore}. It holds a set of small records and
 * one larger blob that is replaced as a whole.
 *
 * <p>This type is thread-safe. Writes never wait for the disk, and {@link PeerStore#whenDurable} reports when they are
 * durable.
 *
 * <p>Applications do not implement this interface, and it may gain methods.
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
}

package dev.starling.internal.documents.sync;

import dev.starling.core.Bytes;
import java.time.Duration;
import java.util.List;

/**
 * Stores and replicates the transactions of one document, each with its verified author. A space implements it. The document calls the methods
 * without a timeout under its lock, so they must not wait.
 */
public interface CommitLog {
    /**
     * Updates for the document.
     *
     * @param isHistory whether these are all updates, which replace those that the document has applied
     */
    record Batch(List<AuthoredUpdates.Update> updates, boolean isHistory) {}

    /** Returns the updates since the last call, without those that the document has passed to {@link #commit}. */
    Batch readNew();

    /** Returns all updates. */
    Batch readAll();

    /** Returns the client id for the next local transaction. */
    long client();

    /** Throws if this device may not write a transaction of this size. */
    void approve(long addedBytes);

    /** Adds a local transaction that has been approved. */
    void commit(byte[] update);

    /** Reports that a new {@code Document} has replaced the one that the application has seen. */
    void onRebuilt();

    /** Counts an update that was invalid. */
    void onDropped();

    /** Sends presence to all members that are online. */
    void signal(Bytes presence);

    int peerCount();

    boolean awaitPeers(Duration timeout);

    boolean awaitSynced(Duration timeout);

    boolean awaitStored(Duration timeout);

    /** Releases one reference, and returns whether it was the last. */
    boolean release();
}

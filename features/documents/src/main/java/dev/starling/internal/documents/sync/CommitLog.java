package dev.starling.internal.documents.sync;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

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

    /** A further feed of this device, for one browser. */
    interface Writer {
        long client();

        /** See {@link CommitLog#approve}. */
        void approve(long addedBytes);

        /** See {@link CommitLog#commit}. */
        void commit(byte[] update);
    }

    /** Returns a new feed, or empty if this device may not write. */
    Optional<Writer> newWriter();

    /** Returns the name of another device's person, or of this device's, or an empty string. */
    String nameOf(Optional<PeerId> device);

    /** Returns the name of the person that inserts under a client id, or an empty string. */
    String authorOf(long client);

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

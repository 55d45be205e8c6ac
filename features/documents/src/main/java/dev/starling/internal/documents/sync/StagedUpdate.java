package dev.starling.internal.documents.sync;

import dev.starling.document.MalformedUpdate.DocumentFull;
import org.jspecify.annotations.Nullable;

/**
 * Collects the parts of a difference, so that a document changes in one transaction from its old state to the new one. Use it like its
 * document: from one thread at a time.
 */
public interface StagedUpdate {
    /**
     * Adds an update in format 1. The insertions of each client must be added in the order of their clocks.
     *
     * @throws dev.starling.document.MalformedUpdate if the part is invalid
     * @throws DocumentFull if the insertions alone would exceed the document's memory limit
     */
    void add(byte[] part);

    /** Returns the approximate memory use in bytes. */
    long memoryBytes();

    /** Returns the ids that the document has or gets from this update, with one range for each client. */
    IdRanges writtenIds();

    /** Returns the ids that are deleted in the document or by this update. This visits all items of both. */
    IdRanges deletedIds();

    /** Returns the fingerprint of {@link #deletedIds}, without visiting the document's items unless both have deletions. */
    long deletedFingerprint();

    /**
     * Applies all parts as one transaction, or none of them. This object is empty afterwards.
     *
     * @throws dev.starling.document.MalformedUpdate if a dependency is missing
     * @throws DocumentFull if the document would grow beyond its memory limit
     */
    void commit(@Nullable Object origin);
}

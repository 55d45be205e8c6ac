package dev.starling.internal.documents.sync;

import dev.starling.core.Bytes;
import dev.starling.document.MalformedUpdate.DocumentFull;
import java.util.List;

/**
 * Applies updates whose authors are verified but not trusted. Each update is one transaction and may insert only under its author's client id.
 * One that is invalid or lacks a dependency delays nothing but its author's later updates. Use it like its document: from one thread at a time.
 */
public interface AuthoredUpdates {
    /** The client of an update that is trusted to hold a whole state of the document. Such updates are applied before all others. */
    long SNAPSHOT = 0;
    /**
     * An update in format 1, which is also the origin of its transaction. Those of one client arrive in their order, and its withdrawn ones
     * come last.
     *
     * @param withdrawn whether it must have no effect, except that the updates which build on it can be applied
     */
    record Update(long client, Bytes content, boolean withdrawn) {}

    /** Queues updates, and returns false if they can only be applied by replaying all updates in a new document. */
    boolean add(List<Update> updates);

    /**
     * Applies the queued updates whose dependencies have arrived.
     *
     * @param onDropped runs for each invalid update
     * @throws DocumentFull if the next one does not fit; it stays queued
     * @throws RuntimeException the first that an observer has thrown, after all updates
     */
    void apply(Runnable onDropped);

    /** Returns the first queued update of each client. */
    List<Update> waiting();
}

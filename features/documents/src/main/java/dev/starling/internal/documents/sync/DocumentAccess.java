package dev.starling.internal.documents.sync;

import dev.starling.core.Bytes;
import dev.starling.document.Document;
import dev.starling.document.SharedArray;
import dev.starling.document.SharedMap;
import dev.starling.document.SharedType;
import java.lang.reflect.Constructor;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The operations on documents and encoded updates that replication and storage need, and that are not public API. The methods without a
 * document are thread-safe. All throw {@code MalformedUpdate} for an invalid update.
 */
public interface DocumentAccess {
    /** The only implementation, which is package-private beside the structs of the CRDT. */
    DocumentAccess CRDT = load();

    private static DocumentAccess load() {
        try {
            Constructor<?> constructor =
                    Class.forName("dev.starling.document.DocumentInternals").getDeclaredConstructor();
            constructor.setAccessible(true);
            return (DocumentAccess) constructor.newInstance();
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot load the implementation of DocumentAccess", e);
        }
    }

    /** Merges updates in format 1 into one update. */
    byte[] merge(List<byte[]> updates);

    /** Merges updates in format 2 into one update. */
    byte[] mergeV2(List<byte[]> updates);

    /**
     * Replaces updates that a document has applied by what remains of them, without the content that has been deleted since. Each part of
     * the result has all deletions and depends on the document's whole state, so a replica applies all parts together.
     *
     * @param partBytes the approximate size of a part
     * @return at least one part, or empty if they need more than {@code bytesMax}, or one needs twice {@code partBytes}
     */
    Optional<List<byte[]>> condense(List<byte[]> updates, Document document, int partBytes, long bytesMax);

    /** Returns the part of an update in format 1 that a replica with this state vector lacks. */
    byte[] difference(byte[] update, byte[] stateVector);

    /**
     * Returns the encoded size in bytes of the structs in an update, in format 1, that the document lacks. Deletions do
     * not count.
     */
    int unappliedBytes(byte[] update, Document document);

    /** Returns an update in format 1 without its delete set. */
    byte[] withoutDeletions(byte[] update);

    /**
     * Returns whether the other updates together contain all insertions and deletions of an update. All are in format
     * 1.
     */
    boolean isContainedIn(byte[] update, List<byte[]> others);

    /** Returns the digest of a document, in constant time. */
    Digest digest(Document document);

    /** Returns the ids that a document has integrated, with one range for each client. */
    IdRanges writtenIds(Document document);

    /** Returns the ids that are deleted in a document. This visits all its items. */
    IdRanges deletedIds(Document document);

    /** Returns bytes that contain each visible text, string and key of a document in UTF-8, and no deleted one. This visits all its items. */
    byte[] visibleContent(Document document);

    /** Like {@link Document#encodeState}, as small updates that are to be applied in order. An empty document has none. */
    List<byte[]> stateInParts(Document document);

    /** Returns the updates that {@link Document#apply} holds back. */
    List<Bytes> heldUpdates(Document document);

    /** Like {@link Document#encodeDiff}, but without pending updates, so that the receiver can apply all of it. */
    byte[] integratedDifference(Document document, byte[] stateVector);

    /** Returns whether a deleted element lies before the element at an index, with at most {@code distance} elements in between. */
    boolean followsDeletion(SharedArray list, long index, int distance);

    /**
     * Encodes a document's insertions in parts.
     *
     * @param wanted the ids that the receiver lacks, with one range for each client
     */
    PartSource inParts(Document document, IdRanges wanted);

    /**
     * Returns whether the insertions beyond a state vector need more than {@code bytesMax}. Unlike {@link Document#encodeDiff}, this stops
     * at that size and holds only one part at a time.
     */
    boolean differenceExceeds(Document document, byte[] stateVector, long bytesMax);

    /** Converts an update from format 1 to format 2. */
    byte[] toFormat2(byte[] update);

    /** Converts an update from format 2 to format 1. */
    byte[] toFormat1(byte[] update);

    /** Returns the state vector of a document that has applied only this update, which is in format 1. */
    byte[] stateVector(byte[] update);

    /** Returns a Yjs snapshot in format 1: the delete set and the state vector of a document at this moment. */
    byte[] snapshot(Document document);

    /** Like {@link #snapshot}, in format 2. */
    byte[] snapshotV2(Document document);

    /** Returns an empty staged update for a document. */
    StagedUpdate stage(Document document);

    /** Applies an update as Yjs does: only the parts that lack a dependency stay pending, so readers may see half of an edit. */
    void applyPartially(Document document, byte[] update, @Nullable Object origin);

    /** Sets the only provider of a document. */
    void setProvider(Document document, DocumentProvider provider);

    /** Runs all later changes through a guard, which must run each task at once on the calling thread. Tasks can be nested. */
    void guardEdits(Document document, Consumer<Runnable> guard);

    /** Makes later local edits use another client id. No transaction may be open. */
    void useClient(Document document, long client);

    /** Returns the only source of remote updates for an empty document, with the updates that it starts with. */
    AuthoredUpdates replay(Document document, List<AuthoredUpdates.Update> history);

    /**
     * Divides what a document lacks of an update into one update for each client, in an order in which each can be applied. The last has the
     * deletions, and the client 0 if nothing is inserted. Returns empty if there is no such order.
     */
    Optional<List<AuthoredUpdates.Update>> byClient(byte[] update, Document document);

    /** Returns the client that has set the present value of a key, or empty if there is none. */
    OptionalLong clientOf(SharedMap map, String key);

    /** Returns the client that has inserted an element of a list or a character of a text, or empty if there is no such index. */
    OptionalLong clientOf(SharedType list, long index);

    /** Makes a replica take an unused id from the supplier whenever another one has written under its id. */
    void redrawClientIdFrom(Document document, LongSupplier ids);
}

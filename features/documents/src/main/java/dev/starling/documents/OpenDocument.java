package dev.starling.documents;

import dev.starling.config.RoomConfig;
import dev.starling.document.Document;
import dev.starling.document.MalformedUpdate.DocumentFull;
import dev.starling.internal.core.util.Callbacks;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A shared document that is open on a peer, either by its name and secret or in a space. An edit is sent at once to all peers that share it,
 * unless an earlier one is still being sent; those that wait are then sent together. A peer fetches missed edits from any neighbour. This class is thread-safe. Methods without a timeout block only on the document's
 * lock.
 */
public abstract class OpenDocument implements AutoCloseable {
    private final List<Consumer<? super Boolean>> observers = new CopyOnWriteArrayList<>();

    OpenDocument() {}

    /** Returns the name with which the document was opened. */
    public abstract String name();

    /**
     * Reads and edits the document under its lock, and returns the function's result. All edits form one transaction.
     * Remote updates wait meanwhile, so the function should be brief. Every
     * change counts as local; to apply an update from elsewhere, use {@link #edit(Object, Consumer)}.
     *
     * <p>If the function throws, its edits are reverted, and no observer, store or peer learns of them.
     *
     * <p>Return plain values. A shared type that leaves the function takes the lock for each edit, but not for reads.
     *
     * @throws DocumentFull if the edits would make this peer's documents grow beyond a third of the heap
     */
    public <T> T withLock(Function<? super Document, T> use) {
        List<T> result = new ArrayList<>(1);
        edit(open -> result.add(use.apply(open)));
        return result.getFirst();
    }

    /** Runs a function under the lock without a transaction, so that each update keeps its origin and is reported at once. */
    abstract <T> T locked(Function<? super Document, T> use);

    /** Like {@link #withLock}, without a result. */
    public void edit(Consumer<? super Document> edit) {
        edit(null, edit);
    }

    /**
     * Edits the document with an origin. Observers, undo histories and {@link #onChange} treat a change with a non-null
     * origin as remote.
     */
    public abstract void edit(@Nullable Object origin, Consumer<? super Document> edit);

    /**
     * Adds a listener that is called after each change, with true for a remote change. It runs on a handler thread, and
     * may read and edit the document.
     */
    public void onChange(Consumer<? super Boolean> observer) {
        Objects.requireNonNull(observer, "observer");
        observers.add(observer);
    }

    boolean hasObservers() {
        return !observers.isEmpty();
    }

    void notifyObservers(boolean remote) {
        Callbacks.forEach(observers, observer -> observer.accept(remote));
    }

    /** Returns the number of directly connected peers that have the document open. */
    public abstract int peerCount();

    /** Blocks until another peer has the document open. Returns false after the timeout. */
    public abstract boolean awaitPeers(Duration timeout);

    /**
     * Blocks until this replica and one neighbour have exchanged all their updates, and each side with a store has made them
     * durable. The timeout applies once to finding a neighbour and once to the exchange.
     *
     * @return false if the time runs out, or if either side has reached its memory limit or cannot write its store
     */
    public abstract boolean awaitSynced(Duration timeout);

    /**
     * Blocks until all edits so far are durable on disk. Without this call, they are written shortly afterwards.
     *
     * @return false if the peer has no store, the store cannot take the edits ({@link Documents#onProblem} reports
     *     why), or the time runs out. After a failed write, it returns false at once until the store has retried
     */
    public abstract boolean awaitStored(Duration timeout);

    /**
     * Returns the root list with this name as a log of messages in causal order. The same name returns the same object.
     */
    public abstract History messageLog(String name);

    /**
     * Also replicates the document through a group of the Stream Relay Protocol, for members that no libp2p stream
     * reaches. They must call this method too, and they need the secrets of both the group and the document.
     *
     * @throws UnsupportedOperationException for a document of a space, because a group cannot verify its authors
     */
    public abstract OpenDocument replicateThrough(PeerGroup group);

    /**
     * Returns the ephemeral state of the document's users on all peers and in browsers. This peer tracks it from the
     * first call onwards.
     */
    public abstract Presence presence();

    /** Returns the presence. The limits apply only if this call creates it. */
    abstract Presence presence(RoomConfig config);

    /** Returns whether closing the document loses nothing. The caller holds the lock. */
    abstract boolean isStored();

    /** Returns whether this peer may confirm its present state to others: it is durable, or the process has no store for it. */
    abstract boolean isConfirmable();

    /** Blocks until this peer may confirm the state that it had at this call, and returns false if it cannot. */
    abstract boolean awaitConfirmable(Duration timeout);

    /** Returns the memory of the stored content, if only a browser's room has the document open. */
    abstract long loadedForBrowsers();

    /** Releases the document without waiting, for a caller that holds a monitor. */
    abstract void closeNow();

    /**
     * Releases the document. Call it once for each time that it was opened. The last call waits like {@link Peer#close} until
     * another peer has the local edits. Without a neighbour, it waits only until they are stored. Edits that remain are logged, and
     * are lost unless this peer has a store. If that store has failed to write them, closing the peer throws.
     */
    @Override
    public abstract void close();
}

package dev.starling.documents;

import dev.starling.internal.host.serving.Linger;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.topics.Topic;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The local edits of a document that no other peer is known to have. Edits are numbered from 1, and an exchange with a neighbour
 * confirms all earlier ones. An edit that was sent needs no confirmation if the neighbours have left or refuse the exchange. This
 * class is thread-safe.
 */
final class EditBacklog implements Linger.Backlog {
    /** The number of flushes that are skipped after a failed exchange, which last about half a second. */
    private static final int RETRY_FLUSHES = 25;

    private final Topic topic;
    private final Supplier<Pending<Boolean>> exchange;
    private final Supplier<Pending<Boolean>> store;
    private final boolean hasStore;
    private final BooleanSupplier hasGroup;
    private long edits;
    private long stored;
    private boolean storing;
    /** The last edit that the store has failed to take. */
    private long refused;

    private long sent;
    private long confirmed;
    private boolean exchanging;
    private int skippedFlushes;

    /**
     * Creates an empty backlog.
     *
     * @param exchange starts an exchange with any neighbour
     * @param store makes the edits durable; its result is true if they can then wait for a neighbour until the next start
     * @param hasGroup tests whether a group's caches may take the edits even without a neighbour
     */
    EditBacklog(
            Topic topic,
            Supplier<Pending<Boolean>> exchange,
            Supplier<Pending<Boolean>> store,
            boolean hasStore,
            BooleanSupplier hasGroup) {
        this.hasStore = hasStore;
        this.hasGroup = hasGroup;
        this.store = store;
        this.topic = topic;
        this.exchange = exchange;
    }

    /** Counts an edit, and returns its number. */
    synchronized long add() {
        return ++edits;
    }

    synchronized long latest() {
        return edits;
    }

    /** Records that a range of edits has left this document. Other peers can apply them only if they have all earlier ones. */
    synchronized void onSent(long first, long last) {
        if (first <= sent + 1) {
            sent = Math.max(sent, last);
        }
    }

    /** Records that a neighbour has received all edits up to the given one. */
    synchronized void onConfirmed(long edit) {
        confirmed = Math.max(confirmed, edit);
        sent = Math.max(sent, edit);
    }

    @Override
    public synchronized long size() {
        return edits - (topic.peers().isEmpty() ? sent : confirmed);
    }

    @Override
    public synchronized boolean flush() {
        if (!topic.peers().isEmpty()) {
            if (!exchanging && --skippedFlushes < 0) {
                exchanging = true;
                exchange.get().onValue(this::onExchanged);
            }
            return true;
        }
        return stored < edits || hasGroup.getAsBoolean();
    }

    @Override
    public synchronized long unstoredSize() {
        return Math.min(size(), edits - stored);
    }

    /** A document without a store is meant to end with its peer. */
    @Override
    public synchronized Optional<PeerException> loss() {
        long lost = hasStore && refused > stored ? unstoredSize() : 0;
        return lost <= 0
                ? Optional.empty()
                : Optional.of(new PeerException(
                        PeerException.Code.STORAGE,
                        "closed with " + lost + (lost == 1 ? " document edit" : " document edits")
                                + " that neither the store nor another peer holds; check the disk and its free space"));
    }

    @Override
    public synchronized boolean store() {
        if (Math.max(stored, refused) < edits && !storing) {
            storing = true;
            long edit = edits;
            store.get().onValue(durable -> onStored(edit, durable));
        }
        return storing;
    }

    /** Records that all edits up to the given one are durable. */
    synchronized void onDurable(long edit) {
        stored = Math.max(stored, edit);
    }

    private synchronized void onStored(long edit, boolean durable) {
        storing = false;
        if (durable) {
            onDurable(edit);
        } else {
            refused = edit;
        }
    }

    private synchronized void onExchanged(boolean succeeded) {
        exchanging = false;
        if (!succeeded) {
            confirmed = sent;
            skippedFlushes = RETRY_FLUSHES;
        }
    }
}

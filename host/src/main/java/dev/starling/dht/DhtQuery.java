package dev.starling.dht;

import dev.starling.internal.core.retry.Timeouts;
import dev.starling.internal.core.util.Callbacks;
import dev.starling.libp2p.DhtEvent;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A running DHT query, returned by the methods of {@link Dht}. Use {@link #await} to block for its result,
 * {@link #onEvent} to observe its progress, and {@link #cancel} to stop it. This class is thread-safe.
 *
 * @param <T> the type of the result
 */
public final class DhtQuery<T> {
    private final Pending<T> result;
    private final Runnable onCancel;
    private final List<DhtEvent> past = new ArrayList<>();
    private final List<Consumer<? super DhtEvent>> listeners = new ArrayList<>();

    private final AtomicInteger waiters = new AtomicInteger();
    /** The failure to report if the timeout elapses before any node responds. */
    private volatile @Nullable PeerException unanswered;

    DhtQuery(Pending<T> result, Runnable onCancel) {
        this.result = result;
        this.onCancel = onCancel;
        result.onCancel(onCancel);
    }

    /**
     * Returns the result without blocking. It fails with one of the codes listed in {@link Dht}. Unlike {@link #await},
     * a timeout while waiting on it does not cancel the query. Cancelling it does.
     */
    public Pending<T> result() {
        return result;
    }

    /**
     * Adds a listener for progress events, such as a node that has responded or a provider that was found. Earlier
     * events are replayed immediately on the calling thread. Later events are delivered on the host's event loop, so
     * the listener must not block. If it throws there, the query fails with {@code CLOSED}.
     *
     * @return this query
     */
    public DhtQuery<T> onEvent(Consumer<? super DhtEvent> listener) {
        Objects.requireNonNull(listener, "listener");
        synchronized (past) {
            past.forEach(listener);
            listeners.add(listener);
        }
        return this;
    }

    /** Stores the failure of an attempt, and returns whether a caller is waiting with a timeout of its own. */
    boolean postponeFailure(PeerException failure) {
        unanswered = failure;
        return waiters.get() > 0;
    }

    void emit(DhtEvent event) {
        unanswered = null;
        synchronized (past) {
            past.add(event);
            try {
                Callbacks.forEach(listeners, listener -> listener.accept(event));
            } catch (RuntimeException e) {
                listeners.clear();
                if (result.fail(new PeerException(
                        PeerException.Code.CLOSED, "the query was cancelled because its listener threw " + e))) {
                    onCancel.run();
                }
            }
        }
    }

    /**
     * Cancels the query without blocking, so that its result fails with {@code CLOSED}. Has no effect on a finished
     * query.
     */
    public void cancel() {
        result.cancel();
    }

    /** Returns the result as a future, as in {@link Pending#toCompletableFuture}. Cancelling that future cancels the query. */
    public CompletableFuture<T> toCompletableFuture() {
        return result.toCompletableFuture();
    }

    /**
     * Blocks until the query finishes, and cancels it if the timeout elapses first. If no node responds, as during
     * an outage, the query is repeated until then.
     *
     * @throws PeerException with {@code TIMEOUT} if the timeout elapses, {@code INTERRUPTED} if the thread is
     *     interrupted, or one of the codes listed in {@link Dht}, such as {@code NOT_FOUND} or {@code UNREACHABLE}
     */
    public T await(Duration timeout) {
        T found;
        waiters.incrementAndGet();
        try {
            found = result.await(timeout).orElse(null);
        } finally {
            waiters.decrementAndGet();
        }
        if (found == null) {
            cancel();
            PeerException last = unanswered;
            if (last != null) {
                throw new PeerException(last.code(), String.valueOf(last.getMessage()), last);
            }
            throw new PeerException(
                    PeerException.Code.TIMEOUT,
                    "the DHT query did not finish within " + Timeouts.text(timeout)
                            + "; allow more time, or check the bootstrap peers");
        }
        return found;
    }
}

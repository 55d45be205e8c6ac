package dev.starling.internal.host.peer;

import dev.starling.internal.host.DefaultPending;
import dev.starling.internal.host.WorldDriver;
import dev.starling.internal.host.serving.InFlight;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link dev.starling.peer.Peer#supplyAsync}. An operation is the blocking call on a thread of its own, so that both forms
 * share their timeouts, errors and cleanup. This class is thread-safe.
 */
final class AsyncOperations {
    private static final int RUNNING_MAX = 65_536;

    private final WorldDriver driver;
    private final Set<Pending<?>> running = new LinkedHashSet<>();
    private @Nullable String closedBecause;

    AsyncOperations(WorldDriver driver) {
        this.driver = driver;
    }

    /** @param inFlight the peer's work, or null if the peer has closed */
    <T> Pending<T> start(Supplier<? extends T> body, Consumer<? super T> discard, @Nullable InFlight inFlight) {
        Pending<T> result = new DefaultPending<>(driver.waitPoint());
        PeerException refusal = register(result);
        if (refusal != null) {
            result.fail(refusal);
            return result;
        }
        Operation<T> operation = new Operation<>(body, discard, result);
        result.onCancel(operation::cancel);
        InFlight.Work work = inFlight == null ? null : inFlight.operation(result);
        driver.spawn("asynchronous operation", () -> {
            try (work) {
                if (work != null) {
                    work.onThisThread();
                }
                operation.run();
            } finally {
                unregister(result);
            }
        });
        return result;
    }

    private synchronized @Nullable PeerException register(Pending<?> result) {
        if (closedBecause != null) {
            return closedException(closedBecause);
        }
        if (running.size() >= RUNNING_MAX) {
            return new PeerException(
                    PeerException.Code.BUSY,
                    "this peer already runs " + RUNNING_MAX + " asynchronous operations; wait for some of them");
        }
        running.add(result);
        return null;
    }

    private synchronized void unregister(Pending<?> result) {
        running.remove(result);
    }

    /** Fails the unfinished operations, whose threads may never run again. */
    void closed(String reason) {
        List<Pending<?>> unfinished;
        synchronized (this) {
            closedBecause = reason;
            unfinished = List.copyOf(running);
            running.clear();
        }
        unfinished.forEach(result -> result.fail(closedException(reason)));
    }

    private static PeerException closedException(String reason) {
        return new PeerException(PeerException.Code.CLOSED, "the local peer is closed: " + reason);
    }

    private final class Operation<T> {
        private final Supplier<? extends T> body;
        private final Consumer<? super T> discard;
        private final Pending<T> result;
        /** Set only while the body runs, so that the result's listeners are never interrupted. Guarded by this. */
        private @Nullable Runnable interrupt;

        Operation(Supplier<? extends T> body, Consumer<? super T> discard, Pending<T> result) {
            this.body = body;
            this.discard = discard;
            this.result = result;
        }

        void run() {
            setInterrupt(driver.interrupter());
            if (result.isDone()) {
                return;
            }
            T value;
            try {
                value = runBody();
            } catch (RuntimeException e) {
                result.completeExceptionally(e);
                return;
            } catch (Error e) {
                // The world reports the error, and the caller must not wait forever.
                result.fail(new PeerException(PeerException.Code.CLOSED, "the operation has ended with " + e, e));
                throw e;
            }
            if (!result.complete(value)) {
                discard.accept(value);
            }
        }

        private T runBody() {
            try {
                return Objects.requireNonNull(body.get(), "the operation returned null");
            } finally {
                setInterrupt(null);
            }
        }

        private synchronized void setInterrupt(@Nullable Runnable value) {
            interrupt = value;
        }

        void cancel() {
            synchronized (this) {
                if (interrupt != null) {
                    interrupt.run();
                }
            }
            result.onValue(discard);
        }
    }
}

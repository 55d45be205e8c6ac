package dev.starling.peer;

import dev.starling.encoding.Multiaddr;
import dev.starling.peer.host.WaitPoint;
import dev.starling.util.Callbacks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * A future that is completed once, with a value or an exception, and that works in both worlds. Create one
 * with {@link World#pending()}.
 *
 * <p>The result of an asynchronous operation, such as {@link Peer#connectAsync(Multiaddr, Duration)}, can be
 * {@linkplain #cancel cancelled}, which stops that operation. {@link #toCompletableFuture} connects it to frameworks and to
 * Kotlin's coroutines.
 *
 * <p>In the real world, {@link #await} blocks the thread. In a simulation, it suspends the calling handler, or advances
 * virtual time if the caller is the thread that drives the simulation. This class is thread-safe, and only
 * {@code await} blocks.
 *
 * @param <T> the type of the value
 */
public final class Pending<T> {
    private sealed interface Outcome<T> {
        record Value<T>(T value) implements Outcome<T> {}

        record Failure<T>(RuntimeException cause) implements Outcome<T> {}

        record Cancelled<T>(PeerException cause) implements Outcome<T> {}
    }

    private final WaitPoint waitPoint;
    private final AtomicReference<Outcome<T>> outcome = new AtomicReference<>();
    private final List<Consumer<? super Outcome<T>>> listeners = new ArrayList<>();
    /** Guarded by {@link #listeners}, and emptied with it. */
    private List<Runnable> cancelActions = List.of();

    /**
     * Creates an incomplete result. This is meant for world implementations; applications use {@link World#pending()}.
     */
    public Pending(WaitPoint waitPoint) {
        this.waitPoint = waitPoint;
    }

    /** Completes this result with a non-null value. Returns false, and has no effect, if it is already done. */
    public boolean complete(T value) {
        return resolve(new Outcome.Value<>(value));
    }

    /** Completes this result with a failure. Returns false, and has no effect, if it is already done. */
    public boolean fail(PeerException cause) {
        return resolve(new Outcome.Failure<>(cause));
    }

    /** Like {@link #fail}, for any unchecked exception. */
    public boolean completeExceptionally(RuntimeException cause) {
        return resolve(new Outcome.Failure<>(Objects.requireNonNull(cause, "cause")));
    }

    /**
     * Fails this result with {@code CLOSED} and stops the operation that would have completed it, without waiting for that.
     * Returns false, and has no effect, if it is already done.
     */
    public boolean cancel() {
        return !isDone()
                && resolve(new Outcome.Cancelled<>(new PeerException(
                        PeerException.Code.CLOSED, "the operation was cancelled before it finished")));
    }

    /** Returns whether this result was cancelled before it was done. */
    public boolean isCancelled() {
        return outcome.get() instanceof Outcome.Cancelled;
    }

    /**
     * Adds an action that stops the operation behind this result. It runs on the thread that cancels the result, or
     * immediately if that has already happened, and must not block. It also runs if a {@linkplain #toCompletableFuture future}
     * is cancelled just as the value arrives, so that it can release a value that no caller will receive.
     */
    public void onCancel(Runnable action) {
        Objects.requireNonNull(action, "action");
        synchronized (listeners) {
            if (!isDone()) {
                List<Runnable> all = new ArrayList<>(cancelActions);
                all.add(action);
                cancelActions = all;
                return;
            }
        }
        if (isCancelled()) {
            action.run();
        }
    }

    private boolean resolve(Outcome<T> result) {
        List<Consumer<? super Outcome<T>>> toCall;
        List<Runnable> toCancel;
        synchronized (listeners) {
            if (!outcome.compareAndSet(null, result)) {
                return false;
            }
            toCall = List.copyOf(listeners);
            listeners.clear();
            toCancel = result instanceof Outcome.Cancelled ? cancelActions : List.of();
            cancelActions = List.of();
        }
        waitPoint.signal();
        try {
            Callbacks.forEach(toCancel, Runnable::run);
        } finally {
            Callbacks.forEach(toCall, listener -> listener.accept(result));
        }
        return true;
    }

    /** Returns whether this result has been completed with a value or a failure. */
    public boolean isDone() {
        return outcome.get() != null;
    }

    /**
     * Adds a listener for the value. It runs immediately if the value is available, and otherwise on the thread that
     * completes this result. That may be an event loop, so the listener must not block. It is not called on failure.
     */
    public void onValue(Consumer<? super T> listener) {
        Objects.requireNonNull(listener, "listener");
        onOutcome(result -> {
            if (result instanceof Outcome.Value<T>(T value)) {
                listener.accept(value);
            }
        });
    }

    private void onOutcome(Consumer<? super Outcome<T>> listener) {
        Outcome<T> done;
        synchronized (listeners) {
            done = outcome.get();
            if (done == null) {
                listeners.add(listener);
                return;
            }
        }
        listener.accept(done);
    }

    /**
     * Returns this result as a {@link CompletionStage}. Dependent stages without {@code Async} run on the thread that
     * completes this result and must not block. Completing the returned stage does not affect this result.
     *
     * <p>In a simulation, use {@link #await} to wait. {@code CompletableFuture.get} does not advance virtual time, so
     * it would block forever.
     */
    public CompletionStage<T> toCompletionStage() {
        CompletableFuture<T> stage = new CompletableFuture<>();
        onOutcome(result -> {
            switch (result) {
                case Outcome.Value<T>(T value) -> stage.complete(value);
                case Outcome.Failure<T>(RuntimeException cause) -> stage.completeExceptionally(cause);
                case Outcome.Cancelled<T>(PeerException cause) -> stage.completeExceptionally(cause);
            }
        });
        return stage;
    }

    /**
     * Returns a future like {@link #toCompletionStage}, with cancellation in both directions. Cancelling the future, or
     * completing it in another way such as {@code orTimeout}, cancels this result. As usual, cancelling a dependent stage
     * does not.
     *
     * <p>A result that has no {@linkplain #onCancel operation to stop} is not affected by the future, because other callers may
     * be waiting for it. {@link Connection#identified} is an example.
     */
    public CompletableFuture<T> toCompletableFuture() {
        List<Runnable> actions;
        synchronized (listeners) {
            actions = cancelActions;
        }
        CompletableFuture<T> future = new CompletableFuture<>();
        onOutcome(result -> {
            switch (result) {
                case Outcome.Value<T>(T value) -> {
                    if (!future.complete(value)) {
                        Callbacks.forEach(actions, Runnable::run);
                    }
                }
                case Outcome.Failure<T>(RuntimeException cause) -> future.completeExceptionally(cause);
                case Outcome.Cancelled<T> unused -> future.cancel(false);
            }
        });
        if (!actions.isEmpty()) {
            var unused = future.whenComplete((value, failure) -> cancel());
        }
        return future;
    }

    /**
     * Blocks until this result is done or the timeout elapses.
     *
     * @return the value, or empty if the timeout elapsed first
     * @throws PeerException if the result failed, with the failure's code and message and the failure as its cause;
     *     with {@code CLOSED} if it was cancelled; or with {@code INTERRUPTED} if the thread is interrupted. Neither a timeout nor
     *     an interrupt cancels it
     * @throws RuntimeException any other exception with which the result failed
     */
    public Optional<T> await(Duration timeout) {
        waitPoint.await(this::isDone, timeout);
        Outcome<T> done = outcome.get();
        return switch (done) {
            case null -> Optional.empty();
            case Outcome.Value<T>(T value) -> Optional.of(value);
            case Outcome.Failure<T>(RuntimeException cause) ->
                throw cause instanceof PeerException failure ? withCallerStack(failure) : cause;
            case Outcome.Cancelled<T>(PeerException cause) -> throw withCallerStack(cause);
        };
    }

    /** The completing thread's stack trace remains in the cause. */
    private static PeerException withCallerStack(PeerException cause) {
        return new PeerException(cause.code(), String.valueOf(cause.getMessage()), cause);
    }
}

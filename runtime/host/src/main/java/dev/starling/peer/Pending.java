package dev.starling.peer;

import dev.starling.peer.host.WaitPoint;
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
 * A future that is completed once, with a value or a {@link PeerException}, and that works in both worlds. Create one
 * with {@link World#pending()}.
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

        record Failure<T>(PeerException cause) implements Outcome<T> {}
    }

    private final WaitPoint waitPoint;
    private final AtomicReference<Outcome<T>> outcome = new AtomicReference<>();
    private final List<Consumer<? super Outcome<T>>> listeners = new ArrayList<>();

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

    private boolean resolve(Outcome<T> result) {
        List<Consumer<? super Outcome<T>>> toCall;
        synchronized (listeners) {
            if (!outcome.compareAndSet(null, result)) {
                return false;
            }
            toCall = List.copyOf(listeners);
            listeners.clear();
        }
        waitPoint.signal();
        toCall.forEach(listener -> listener.accept(result));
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
                case Outcome.Failure<T>(PeerException cause) -> stage.completeExceptionally(cause);
            }
        });
        return stage;
    }

    /**
     * Blocks until this result is done or the timeout elapses.
     *
     * @return the value, or empty if the timeout elapsed first
     * @throws PeerException if the result failed, with the failure's code and message and the failure as its cause; or
     *     with {@code INTERRUPTED} if the thread is interrupted
     */
    public Optional<T> await(Duration timeout) {
        waitPoint.await(this::isDone, timeout);
        Outcome<T> done = outcome.get();
        return switch (done) {
            case null -> Optional.empty();
            case Outcome.Value<T>(T value) -> Optional.of(value);
            // A new exception carries the caller's stack trace. The completing thread's stack trace is in the cause.
            case Outcome.Failure<T>(PeerException cause) ->
                throw new PeerException(cause.code(), String.valueOf(cause.getMessage()), cause);
        };
    }
}

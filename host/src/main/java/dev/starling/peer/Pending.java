package dev.starling.peer;

import dev.starling.peer.host.WaitPoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * A result that comes later, once. The waiting follows the world: real threads block, simulated handlers give way to
 * the event loop, and the code that drives a simulation lets virtual time pass.
 *
 * @param <T> the result's type
 */
public final class Pending<T> {
    private sealed interface Outcome<T> {
        record Value<T>(T value) implements Outcome<T> {}

        record Failure<T>(PeerException cause) implements Outcome<T> {}
    }

    private final WaitPoint waitPoint;
    private final AtomicReference<Outcome<T>> outcome = new AtomicReference<>();
    private final List<Consumer<? super Outcome<T>>> listeners = new ArrayList<>();

    /** For worlds; applications use {@link World#pending()}. */
    public Pending(WaitPoint waitPoint) {
        this.waitPoint = waitPoint;
    }

    /** Resolves with a value; only the first resolution counts. Returns whether this was it. */
    public boolean complete(T value) {
        return resolve(new Outcome.Value<>(value));
    }

    /** Resolves with a failure; only the first resolution counts. Returns whether this was it. */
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

    public boolean isDone() {
        return outcome.get() != null;
    }

    /** Calls back with the value: now if it is there, else on the thread that resolves it. Must not block. */
    public void onValue(Consumer<? super T> listener) {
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
     * The same result for code that composes stages. What depends on it without {@code Async} runs on the thread that resolves this,
     * and must not block; to complete the stage does nothing here. Nor does blocking on it, as by {@code CompletableFuture.get}, let
     * time pass in the simulated world, where it would wait for ever: {@link #await} does.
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
     * Waits for the result at most {@code timeout}.
     *
     * @return the value, or empty when the time is over
     * @throws PeerException when it failed, with the same code and message and the failure as its cause; {@code INTERRUPTED}
     *     when the thread is interrupted before
     */
    public Optional<T> await(Duration timeout) {
        waitPoint.await(this::isDone, timeout);
        Outcome<T> done = outcome.get();
        return switch (done) {
            case null -> Optional.empty();
            case Outcome.Value<T>(T value) -> Optional.of(value);
            // Made anew: the caller looks for its own frames, and the other thread's are in the cause.
            case Outcome.Failure<T>(PeerException cause) ->
                throw new PeerException(cause.code(), String.valueOf(cause.getMessage()), cause);
        };
    }
}

package dev.starling.internal.host;

import dev.starling.internal.core.util.Callbacks;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** The implementation of {@link Pending}, whose callers wait at a {@link WaitPoint}. */
public final class DefaultPending<T> implements Pending<T> {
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

    public DefaultPending(WaitPoint waitPoint) {
        this.waitPoint = waitPoint;
    }

    @Override
    public boolean complete(T value) {
        return resolve(new Outcome.Value<>(value));
    }

    @Override
    public boolean fail(PeerException cause) {
        return resolve(new Outcome.Failure<>(cause));
    }

    @Override
    public boolean completeExceptionally(RuntimeException cause) {
        return resolve(new Outcome.Failure<>(Objects.requireNonNull(cause, "cause")));
    }

    @Override
    public boolean cancel() {
        return !isDone()
                && resolve(new Outcome.Cancelled<>(new PeerException(
                        PeerException.Code.CLOSED, "the operation was cancelled before it finished")));
    }

    @Override
    public boolean isCancelled() {
        return outcome.get() instanceof Outcome.Cancelled;
    }

    @Override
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

    @Override
    public boolean isDone() {
        return outcome.get() != null;
    }

    @Override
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

    @Override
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

    @Override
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

    @Override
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

package dev.starling.node.monitoring;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A value that is read on an event loop. All queries of one check run at once, and share one timeout. */
public final class LoopQuery<T> {
    /** The time within which a healthy event loop answers. */
    public static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final CompletableFuture<T> answer = new CompletableFuture<>();
    private final long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();

    private LoopQuery() {}

    /** Starts a query without blocking. */
    public static <T> LoopQuery<T> on(Executor loop, Supplier<T> reader) {
        LoopQuery<T> query = new LoopQuery<>();
        loop.execute(() -> {
            try {
                query.answer.complete(reader.get());
            } catch (RuntimeException e) {
                query.answer.completeExceptionally(e);
            }
        });
        return query;
    }

    /** Starts a query that passes its result to a callback. */
    public static <T> LoopQuery<T> of(Consumer<Consumer<T>> start) {
        LoopQuery<T> query = new LoopQuery<>();
        start.accept(query.answer::complete);
        return query;
    }

    /** Waits for the value. Returns empty if the reader has failed, or the loop has not answered in time. */
    public Optional<T> await() {
        try {
            return Optional.of(answer.get(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS));
        } catch (ExecutionException | TimeoutException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }
}

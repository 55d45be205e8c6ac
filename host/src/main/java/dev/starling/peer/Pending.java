package dev.starling.peer;

import dev.starling.encoding.Multiaddr;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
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
 * virtual time if the caller is the thread that drives the simulation. This type is thread-safe, and only
 * {@code await} blocks.
 *
 * @param <T> the type of the value
 *
 * <p>Applications do not implement this interface, and it may gain methods.
 */
public interface Pending<T> {
    /** Completes this result with a non-null value. Returns false, and has no effect, if it is already done. */
    boolean complete(T value);

    /** Completes this result with a failure. Returns false, and has no effect, if it is already done. */
    boolean fail(PeerException cause);

    /** Like {@link #fail}, for any unchecked exception. */
    boolean completeExceptionally(RuntimeException cause);

    /**
     * Fails this result with {@code CLOSED} and stops the operation that would have completed it, without waiting for that.
     * Returns false, and has no effect, if it is already done.
     */
    boolean cancel();

    /** Returns whether this result was cancelled before it was done. */
    boolean isCancelled();

    /**
     * Adds an action that stops the operation behind this result. It runs on the thread that cancels the result, or
     * immediately if that has already happened, and must not block. It also runs if a {@linkplain #toCompletableFuture future}
     * is cancelled just as the value arrives, so that it can release a value that no caller will receive.
     */
    void onCancel(Runnable action);

    /** Returns whether this result has been completed with a value or a failure. */
    boolean isDone();

    /**
     * Adds a listener for the value. It runs immediately if the value is available, and otherwise on the thread that
     * completes this result. That may be an event loop, so the listener must not block. It is not called on failure.
     */
    void onValue(Consumer<? super T> listener);

    /**
     * Returns this result as a {@link CompletionStage}. Dependent stages without {@code Async} run on the thread that
     * completes this result and must not block. Completing the returned stage does not affect this result.
     *
     * <p>In a simulation, use {@link #await} to wait. {@code CompletableFuture.get} does not advance virtual time, so
     * it would block forever.
     */
    CompletionStage<T> toCompletionStage();

    /**
     * Returns a future like {@link #toCompletionStage}, with cancellation in both directions. Cancelling the future, or
     * completing it in another way such as {@code orTimeout}, cancels this result. As usual, cancelling a dependent stage
     * does not.
     *
     * <p>A result that has no {@linkplain #onCancel operation to stop} is not affected by the future, because other callers may
     * be waiting for it. {@link Connection#identified} is an example.
     */
    CompletableFuture<T> toCompletableFuture();

    /**
     * Blocks until this result is done or the timeout elapses.
     *
     * @return the value, or empty if the timeout elapsed first
     * @throws PeerException if the result failed, with the failure's code and message and the failure as its cause;
     *     with {@code CLOSED} if it was cancelled; or with {@code INTERRUPTED} if the thread is interrupted. Neither a timeout nor
     *     an interrupt cancels it
     * @throws RuntimeException any other exception with which the result failed
     */
    Optional<T> await(Duration timeout);
}

package dev.starling.peer;

import java.time.Duration;
import java.util.function.Consumer;

/**
 * The registration of a handler or listener, which stays active until it is closed. This type is thread-safe, and only
 * {@link #drain} blocks.
 */
public interface Subscription extends AutoCloseable {
    /**
     * Returns the number of messages that were dropped because the handler's queue was full or draining, or whose loss
     * {@link #onFailure} reports. One that arrives after all no longer counts. This is always 0 for registrations without a queue.
     */
    long dropped();

    /**
     * Sets the listener for the messages that a subscription to a {@link PeerGroup} or a topic loses. It runs on the handler's
     * thread when the handler reaches the gap, or at once if that has already happened. Without a listener, the world reports the
     * first loss like an exception of the handler. The exception's code gives the reason:
     *
     * <ul>
     *   <li>{@code BUSY}: the handler, or a topic's validator, has fallen too far behind. A group's subscription is then closed. In
     *       every other case, the subscription continues after the gap, so that no other peer can end it.
     *   <li>{@code TOO_LARGE}: a topic's message exceeds its size limit.
     *   <li>{@code LIMITED}: the cache has evicted unread messages of a group before this subscription began.
     *   <li>{@code TIMEOUT}: a group's message has expired by this machine's clock, so it could be a replay. It still arrives if
     *       that clock is set back in time. The listener is told at once, and the world when the message leaves the cache.
     * </ul>
     *
     * <p>Unicasts, queries and their responses are unreliable, so only a listener is told if their queue overflows, with {@code BUSY}.
     */
    default void onFailure(Consumer<PeerException> listener) {}

    /**
     * Accepts no new streams or messages, blocks until the handler has finished with the earlier ones or the timeout has
     * elapsed, and then {@linkplain #close closes} this subscription. Streams that are still being served are reset, but their
     * handlers are not interrupted. An interrupt ends the wait early, and the interrupt status remains set. A listener that
     * runs on an event loop has no such work, so its subscription is just closed.
     *
     * @return what was cut off
     */
    default DrainReport drain(Duration timeout) {
        close();
        return DrainReport.CLEAN;
    }

    /**
     * Unregisters the handler and discards its queued messages. A call of the handler that has already started is not
     * interrupted.
     */
    @Override
    void close();
}

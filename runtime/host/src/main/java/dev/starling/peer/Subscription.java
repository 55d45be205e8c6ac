package dev.starling.peer;

import java.time.Duration;
import java.util.function.Consumer;

/**
 * The registration of a handler or listener, which stays active until it is closed. This type is thread-safe, and only
 * {@link #drain} blocks.
 */
public interface Subscription extends AutoCloseable {
    /**
     * Returns the number of messages that were dropped because the handler's queue was full or draining. This is always 0
     * for registrations without a queue.
     */
    long dropped();

    /**
     * Sets the listener for the failure of this subscription. A subscription to a {@link PeerGroup}'s messages fails and
     * closes when its handler reaches a gap that it has caused by falling too far behind. The listener runs on the handler's
     * thread, or at once if the failure has already happened. Without a listener, the world reports the failure like an
     * exception of the handler. Other subscriptions never fail.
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

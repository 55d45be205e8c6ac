package dev.starling.peer;

/**
 * The registration of a handler or listener, which stays active until it is closed. This type is thread-safe, and its
 * methods do not block.
 */
public interface Subscription extends AutoCloseable {
    /**
     * Returns the number of messages that were dropped because the handler's queue was full. This is always 0 for
     * registrations without a queue.
     */
    long dropped();

    /**
     * Unregisters the handler and discards its queued messages. A call of the handler that has already started is not
     * interrupted.
     */
    @Override
    void close();
}

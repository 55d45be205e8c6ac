package dev.starling.peer.protocol;

import dev.starling.peer.PeerException;
import dev.starling.peer.Subscription;
import java.util.function.Supplier;

/**
 * A bounded queue that delivers items to an application handler on its own thread, in order and one at a time. If the
 * queue is full, new items are dropped and counted. This type is thread-safe.
 *
 * @param <T> the type of the items
 */
public interface Inbox<T> extends Subscription {
    /** Queues an item, or drops it if the queue is full. Never blocks. */
    void put(T item);

    /**
     * Passes an exception to the {@linkplain #onFailure listener} after the items that are queued now, unless an earlier one still waits
     * there. Without a listener, the world reports the first one. The inbox stays open. Never blocks.
     */
    default void reportLoss(Supplier<PeerException> cause) {
        throw cause.get();
    }
}

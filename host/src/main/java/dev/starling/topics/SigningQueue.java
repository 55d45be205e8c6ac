package dev.starling.topics;

import dev.starling.internal.core.util.Precomputation;
import dev.starling.internal.host.driver.Precomputer;
import dev.starling.libp2p.GossipMessage;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ObjLongConsumer;

/**
 * The published messages that wait for their signatures, in order. Each topic's {@link PublishWindow} bounds them. Runs on the host's event
 * loop unless a method states otherwise.
 */
final class SigningQueue {
    private record Entry(long token, Precomputation<GossipMessage> message) {}

    private final Precomputer precomputer;
    private final ObjLongConsumer<GossipMessage> router;
    private final Deque<Entry> entries = new ArrayDeque<>(0);
    /** The messages that are on their way to the event loop. */
    private final AtomicInteger expected = new AtomicInteger();

    SigningQueue(Precomputer precomputer, ObjLongConsumer<GossipMessage> router) {
        this.precomputer = precomputer;
        this.router = router;
    }

    /** Announces one call of {@link #add}. May be called from any thread. */
    void expect() {
        expected.incrementAndGet();
    }

    void add(long token, Precomputation<GossipMessage> message) {
        expected.decrementAndGet();
        entries.add(new Entry(token, message));
        precomputer.add(message);
        drain();
    }

    /** Routes the messages up to the first that another thread signs, or that the expected ones may join in a batch. */
    void drain() {
        for (Entry first = entries.peek(); first != null && !first.message.isDelegated(); first = entries.peek()) {
            if (!first.message.isDone() && precomputer.isParallel() && expected.get() > 0) {
                return;
            }
            routeFirst();
        }
    }

    /** Routes all messages, and signs them on this thread if necessary. */
    void flush() {
        while (!entries.isEmpty()) {
            routeFirst();
        }
    }

    private void routeFirst() {
        Entry first = entries.remove();
        router.accept(first.message.get(), first.token);
    }
}

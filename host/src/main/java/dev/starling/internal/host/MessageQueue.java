package dev.starling.internal.host;

import dev.starling.peer.Pending;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An unbounded blocking queue for many producers and one consumer. Thread-safe.
 *
 * <p>The consumer waits on a {@link Pending} of its host. The JDK's queues cannot be used, because the simulator would not know that a
 * thread is blocked in one.
 */
public final class MessageQueue<T> {
    /** A timeout that never expires in practice. */
    public static final Duration FOREVER = Duration.ofDays(3650);

    /** The simulator schedules a timer for each wait, so this value is part of recorded runs. */
    private static final Duration IDLE_WAIT = Duration.ofHours(1);

    private final ProtocolHost host;
    private final Deque<T> messages = new ArrayDeque<>();
    private @Nullable Pending<Boolean> consumer;
    private boolean closed;

    /** Creates an empty queue. */
    public MessageQueue(ProtocolHost host) {
        this.host = host;
    }

    /** Adds a message without blocking. Returns the new length of the queue, or 0 if the queue is closed and the message was discarded. */
    public int put(T message) {
        int size;
        Pending<Boolean> waiting;
        synchronized (messages) {
            if (closed) {
                return 0;
            }
            messages.add(message);
            size = messages.size();
            waiting = consumer;
            consumer = null;
        }
        wake(waiting);
        return size;
    }

    /** Waits for the next message. The result is empty after the timeout, or if the queue is closed and drained. */
    public Optional<T> next(Duration timeout) {
        Pending<Boolean> signal;
        synchronized (messages) {
            if (closed || !messages.isEmpty()) {
                return Optional.ofNullable(messages.poll());
            }
            signal = host.pending();
            consumer = signal;
        }
        signal.await(timeout);
        synchronized (messages) {
            return Optional.ofNullable(messages.poll());
        }
    }

    /**
     * Waits for the next message without a timeout.
     *
     * @throws IllegalStateException if the queue is closed and drained
     */
    public T next() {
        return nextUnlessDrained(FOREVER).orElseThrow(() -> new IllegalStateException("the queue is closed"));
    }

    /** Waits for the next message without a timeout. Returns null once the queue is closed and drained. */
    public @Nullable T nextOrNull() {
        return nextUnlessDrained(IDLE_WAIT).orElse(null);
    }

    private Optional<T> nextUnlessDrained(Duration eachWait) {
        while (true) {
            Optional<T> message = next(eachWait);
            synchronized (messages) {
                if (message.isPresent() || (closed && messages.isEmpty())) {
                    return message;
                }
            }
        }
    }

    /** Discards later messages. The consumer still receives those that are queued. */
    public void close() {
        Pending<Boolean> waiting;
        synchronized (messages) {
            closed = true;
            waiting = consumer;
            consumer = null;
        }
        wake(waiting);
    }

    private static void wake(@Nullable Pending<Boolean> waiting) {
        if (waiting != null) {
            waiting.complete(true);
        }
    }
}

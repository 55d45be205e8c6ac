package dev.starling.internal.host.driver;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** A FIFO queue that holds no memory while it is empty, because each connection has several. */
public final class LazyQueue<T> {
    private @Nullable Deque<T> waiting;

    public void add(T value) {
        Deque<T> queue = waiting;
        if (queue == null) {
            queue = new ArrayDeque<>(2);
            waiting = queue;
        }
        queue.add(value);
    }

    /** Removes and returns the oldest element, or returns null if the queue is empty. */
    @Nullable
    public T poll() {
        Deque<T> queue = waiting;
        if (queue == null) {
            return null;
        }
        T first = queue.remove();
        if (queue.isEmpty()) {
            waiting = null;
        }
        return first;
    }
}

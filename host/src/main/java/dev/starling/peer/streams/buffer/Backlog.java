package dev.starling.peer.streams.buffer;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** A queue that keeps nothing while it is empty: there are several for each connection. */
public final class Backlog<T> {
    private @Nullable Deque<T> waiting;

    public void add(T value) {
        Deque<T> queue = waiting;
        if (queue == null) {
            queue = new ArrayDeque<>(2);
            waiting = queue;
        }
        queue.add(value);
    }

    /** The oldest, or null. */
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

package dev.starling.internal.inspector.recording;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * A ring of the most recent observations, which are numbered from 0. A reader asks for those after the last one that it has seen, and
 * never delays the writers. A follower is told of each one, so it misses none. The log's monitor guards the log and its followers.
 */
public class Log<T> {
    /**
     * A sequence of consecutive observations.
     *
     * @param first the number of the first one
     * @param next the number to request next
     */
    public record Batch<T>(long first, List<T> observations, long next) {}

    private final int capacity;
    private final List<T> ring = new ArrayList<>();
    private final List<Consumer<T>> followers = new ArrayList<>();
    private long count;

    /** @param capacity the number of observations retained; with 0, all are discarded, and the followers are not told */
    public Log(int capacity) {
        this.capacity = capacity;
    }

    public final int capacity() {
        return capacity;
    }

    public final synchronized void add(T observation) {
        if (capacity == 0) {
            return;
        }
        if (count < capacity) {
            ring.add(observation);
        } else {
            ring.set((int) (count % capacity), observation);
        }
        count++;
        followers.forEach(follower -> follower.accept(observation));
    }

    /** Passes the retained and all future observations to a follower, which must not block. */
    public final synchronized void follow(Consumer<T> follower) {
        retained().forEach(follower);
        followers.add(follower);
    }

    /** Returns the total number of observations, which is also the number of the next one. */
    public final synchronized long count() {
        return count;
    }

    /** Returns the number of the oldest retained observation, which is also the number of those that were dropped. */
    public final synchronized long oldest() {
        return count - ring.size();
    }

    final List<T> retained() {
        return since(0, capacity).observations();
    }

    /** Returns at most {@code most} observations, starting at the number {@code from} or else at the oldest. */
    public final synchronized Batch<T> since(long from, int most) {
        long first = Math.clamp(from, oldest(), count);
        long next = Math.min(count, first + most);
        List<T> found = new ArrayList<>((int) (next - first));
        for (long number = first; number < next; number++) {
            found.add(ring.get((int) (number % capacity)));
        }
        return new Batch<>(first, found, next);
    }
}

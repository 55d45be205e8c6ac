package dev.starling.internal.libp2p.swarm;

import dev.starling.core.Env;
import java.util.Comparator;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The timers of the swarm. Each timer is scheduled at most once, so the queue cannot grow without bound. Timers with
 * equal deadlines fire in creation order.
 */
final class TimerQueue {
    /** An object with a deadline. */
    abstract static class Timer {
        private final long order;
        private long atNs = Env.NEVER;

        Timer(TimerQueue timers) {
            order = timers.created++;
        }

        /** Handles the deadline. The timer is no longer scheduled at this point. */
        abstract void onDeadline(Env<? super SwarmOutput> env);

        long atNs() {
            return atNs;
        }
    }

    private final TreeSet<Timer> set =
            new TreeSet<>(Comparator.comparingLong((Timer a) -> a.atNs).thenComparingLong(a -> a.order));
    private long created;

    /** Replaces a timer's deadline. {@link Env#NEVER} cancels the timer. */
    void schedule(Timer timer, long deadlineNs) {
        if (timer.atNs == deadlineNs) {
            return;
        }
        if (timer.atNs != Env.NEVER) {
            set.remove(timer);
        }
        timer.atNs = deadlineNs;
        if (deadlineNs != Env.NEVER) {
            set.add(timer);
        }
    }

    /** Removes and returns the first timer that is due, or null. */
    @Nullable
    Timer poll(long nowNs) {
        if (nextNs() > nowNs) {
            return null;
        }
        Timer first = set.removeFirst();
        first.atNs = Env.NEVER;
        return first;
    }

    long nextNs() {
        return set.isEmpty() ? Env.NEVER : set.first().atNs;
    }

    int size() {
        return set.size();
    }
}

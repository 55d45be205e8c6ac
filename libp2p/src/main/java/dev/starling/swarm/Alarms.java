package dev.starling.swarm;

import dev.starling.core.Env;
import java.util.Comparator;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The timers of the swarm. Each timer is scheduled at most once, so the queue cannot grow without bound. Timers with
 * equal deadlines fire in creation order.
 */
final class Alarms {
    /** An object with a deadline. */
    abstract static class Alarm {
        private final long order;
        private long atNs = Env.NEVER;

        Alarm(Alarms alarms) {
            order = alarms.created++;
        }

        /** Handles the deadline. The timer is no longer scheduled at this point. */
        abstract void due(Env<? super SwarmOutput> env);

        long atNs() {
            return atNs;
        }
    }

    private final TreeSet<Alarm> set =
            new TreeSet<>(Comparator.comparingLong((Alarm a) -> a.atNs).thenComparingLong(a -> a.order));
    private long created;

    /** Replaces a timer's deadline. {@link Env#NEVER} cancels the timer. */
    void at(Alarm alarm, long deadlineNs) {
        if (alarm.atNs == deadlineNs) {
            return;
        }
        if (alarm.atNs != Env.NEVER) {
            set.remove(alarm);
        }
        alarm.atNs = deadlineNs;
        if (deadlineNs != Env.NEVER) {
            set.add(alarm);
        }
    }

    /** Removes and returns the first timer that is due, or null. */
    @Nullable
    Alarm poll(long nowNs) {
        if (nextNs() > nowNs) {
            return null;
        }
        Alarm first = set.removeFirst();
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

package dev.starling.internal.host.serving;

import dev.starling.core.Env;
import dev.starling.peer.protocol.LinkLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Timeouts that any thread can set and cancel. They share one timer, so the event loop is woken only for a deadline that precedes all others.
 * That suits the deadlines of requests, nearly all of which are cancelled. This class is thread-safe.
 */
public final class Alarms {
    /** The timer outlasts cancelled alarms. This bounds the time for which it retains a closed host. */
    private static final long SLEEP_MAX_NS = 10_000_000_000L;

    private record Alarm(long atNs, long number, Runnable task) implements Comparable<Alarm> {
        @Override
        public int compareTo(Alarm other) {
            return atNs == other.atNs ? Long.compare(number, other.number) : Long.compare(atNs, other.atNs);
        }
    }

    private final LinkLoop loop;
    private final NavigableSet<Alarm> waiting = new TreeSet<>();
    private LinkLoop.@Nullable Timer timer;
    private long numbers;
    /** The time by which the event loop will have looked at the alarms again. */
    private long checkNs = Env.NEVER;

    public Alarms(LinkLoop loop) {
        this.loop = loop;
    }

    /**
     * Runs a task on the event loop at a time of its clock.
     *
     * @return an action that cancels the task, unless it is already due
     */
    public Runnable set(long atNs, Runnable task) {
        Alarm alarm;
        boolean earliest;
        synchronized (this) {
            alarm = new Alarm(atNs, numbers++, task);
            waiting.add(alarm);
            earliest = atNs < checkNs;
            checkNs = Math.min(checkNs, atNs);
        }
        if (earliest) {
            loop.execute(this::check);
        }
        return () -> cancel(alarm);
    }

    private synchronized void cancel(Alarm alarm) {
        waiting.remove(alarm);
    }

    private void check() {
        long nowNs = loop.nowNs();
        List<Alarm> due = new ArrayList<>(0);
        long nextNs;
        synchronized (this) {
            while (!waiting.isEmpty() && waiting.first().atNs() <= nowNs) {
                due.add(waiting.removeFirst());
            }
            // The alarm that has asked for this check may be cancelled already. Its time is kept, so that the next one
            // wakes no thread.
            nextNs = checkNs > nowNs
                    ? checkNs
                    : waiting.isEmpty() ? Env.NEVER : waiting.first().atNs();
            nextNs = nextNs == Env.NEVER ? nextNs : Math.min(nextNs, nowNs + SLEEP_MAX_NS);
            checkNs = nextNs;
        }
        if (timer == null) {
            timer = loop.timer(this::check);
        }
        timer.at(nextNs);
        due.forEach(alarm -> loop.execute(alarm.task()));
    }
}

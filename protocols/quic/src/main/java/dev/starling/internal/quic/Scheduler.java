package dev.starling.internal.quic;

import dev.starling.core.Env;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.TreeSet;

/** Orders the turns of an endpoint's connections, without visiting the idle ones. */
final class Scheduler {
    /** The scheduling state of one connection. */
    static final class Entry {
        private final QuicConnection connection;
        private final long order;
        private long timerNs = Env.NEVER;

        /** Whether a wake-up is needless, because the connection is queued, has its turn, or has been removed. */
        private boolean awake;

        private Entry(QuicConnection connection, long order) {
            this.connection = connection;
            this.order = order;
        }
    }

    private final ArrayDeque<Entry> ready = new ArrayDeque<>();
    private final TreeSet<Entry> timers = new TreeSet<>(
            Comparator.comparingLong((Entry entry) -> entry.timerNs).thenComparingLong(entry -> entry.order));
    private final Runnable woken;
    private long entries;

    Scheduler(Runnable woken) {
        this.woken = woken;
    }

    Entry register(QuicConnection connection) {
        return new Entry(connection, entries++);
    }

    void wake(Entry entry) {
        if (!entry.awake) {
            entry.awake = true;
            ready.addLast(entry);
            woken.run();
        }
    }

    long deadlineNs() {
        if (!ready.isEmpty()) {
            return 0;
        }
        return timers.isEmpty() ? Env.NEVER : timers.first().timerNs;
    }

    /** Wakes the connections whose timers have expired, and returns how many await a turn. */
    int collectDue(long nowNs) {
        while (!timers.isEmpty() && timers.first().timerNs <= nowNs) {
            Entry entry = timers.removeFirst();
            entry.timerNs = Env.NEVER;
            wake(entry);
        }
        return ready.size();
    }

    QuicConnection beginTurn() {
        return ready.removeFirst().connection;
    }

    /** Ends a turn. A postponed timer stays in place and fires early, because nearly every packet postpones one. */
    void endTurn(Entry entry, boolean again, long deadlineNs) {
        entry.awake = false;
        if (again) {
            wake(entry);
        } else {
            wakeBy(entry, deadlineNs);
        }
    }

    void wakeBy(Entry entry, long deadlineNs) {
        if (!entry.awake && deadlineNs < entry.timerNs) {
            timers.remove(entry);
            entry.timerNs = deadlineNs;
            timers.add(entry);
        }
    }

    /** Ends a connection's last turn. */
    void remove(Entry entry) {
        timers.remove(entry);
    }
}

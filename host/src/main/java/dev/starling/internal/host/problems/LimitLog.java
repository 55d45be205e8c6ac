package dev.starling.internal.host.problems;

import static dev.starling.internal.core.util.Nanos.SECOND;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Counts and logs each refusal, eviction and loss that one of a peer's limits causes. Thread-safe.
 *
 * <p>The first event of a limit is logged at once. Later events share a line, and the time between lines doubles up to an hour, so a
 * remote peer cannot fill the log. The names of limits come from the code, which bounds their number.
 */
public final class LimitLog {
    private static final long INTERVAL_MIN_NS = 60 * SECOND;
    private static final long INTERVAL_MAX_NS = 3600 * SECOND;

    private final Consumer<String> warn;
    private final Map<String, Tally> counts = new ConcurrentHashMap<>();

    LimitLog(Consumer<String> warn) {
        this.warn = warn;
    }

    /** Records one event. The time is that of the peer's event loop. */
    public void reached(Limit limit, long nowNs) {
        reached(limit, 1, nowNs);
    }

    /** Records several events at once. */
    public void reached(Limit limit, long events, long nowNs) {
        reached(limit, events, nowNs, warn);
    }

    /** Records events of a feature that reports its problems to a callback of the application instead of the log. */
    public void reached(Limit limit, long events, long nowNs, Consumer<String> output) {
        if (events <= 0) {
            return;
        }
        long unlogged =
                counts.computeIfAbsent(limit.name(), name -> new Tally()).add(events, nowNs);
        if (unlogged > 0) {
            output.accept(limit.effect() + (unlogged > 1 ? " (" + unlogged + " times)" : "") + ", because the limit is "
                    + limit.value() + ": " + limit.remedy());
        }
    }

    /** Returns the number of events by counter name. */
    public SortedMap<String, Long> counters() {
        SortedMap<String, Long> counters = new TreeMap<>();
        counts.forEach((name, tally) -> counters.put("limits." + name, tally.total.get()));
        return counters;
    }

    private static final class Tally {
        final AtomicLong total = new AtomicLong();
        private long logged;
        private long loggedNs;
        private long intervalNs;

        /** Returns the number of events that a line must report now, or 0. */
        synchronized long add(long events, long nowNs) {
            long sum = total.addAndGet(events);
            long sinceNs = nowNs - loggedNs;
            if (logged > 0 && sinceNs < intervalNs) {
                return 0;
            }
            boolean wasQuiet = logged == 0 || sinceNs >= 2 * INTERVAL_MAX_NS;
            intervalNs = wasQuiet ? INTERVAL_MIN_NS : Math.min(INTERVAL_MAX_NS, 2 * intervalNs);
            loggedNs = nowNs;
            long unlogged = sum - logged;
            logged = sum;
            return unlogged;
        }
    }
}

package dev.starling.internal.libp2p.yamux;

import dev.starling.core.Env;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The deadlines of streams that share one timeout. The deadlines therefore expire in the order in which they were
 * started.
 */
final class StreamDeadlines {
    private final long timeoutNs;
    /** The deadline of each stream, or null while there are no deadlines. */
    private @Nullable LinkedHashMap<Long, Long> deadlines;

    StreamDeadlines(long timeoutNs) {
        this.timeoutNs = timeoutNs;
    }

    /** Starts the stream's timer, unless it is already running. */
    void start(long stream, long nowNs) {
        LinkedHashMap<Long, Long> all = deadlines;
        if (all == null) {
            all = new LinkedHashMap<>(4);
            deadlines = all;
        }
        all.putIfAbsent(stream, nowNs + timeoutNs);
    }

    /** Restarts the stream's timer after progress, if it is running. */
    void restart(long stream, long nowNs) {
        if (stop(stream)) {
            start(stream, nowNs);
        }
    }

    /** Stops the stream's timer, and returns whether it was running. */
    boolean stop(long stream) {
        LinkedHashMap<Long, Long> all = deadlines;
        if (all == null || all.remove(stream) == null) {
            return false;
        }
        if (all.isEmpty()) {
            deadlines = null;
        }
        return true;
    }

    /** Returns the earliest deadline. */
    long firstNs() {
        Map.Entry<Long, Long> first = deadlines == null ? null : deadlines.firstEntry();
        return first == null ? Env.NEVER : first.getValue();
    }

    /** Returns the first stream whose deadline has passed, or null. */
    @Nullable
    Long overdue(long nowNs) {
        Map.Entry<Long, Long> first = deadlines == null ? null : deadlines.firstEntry();
        return first == null || first.getValue() > nowNs ? null : first.getKey();
    }

    void clear() {
        deadlines = null;
    }
}

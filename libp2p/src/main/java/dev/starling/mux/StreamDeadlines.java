package dev.starling.mux;

import dev.starling.core.Env;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The deadlines of streams that share one timeout. The deadlines therefore expire in the order in which they were
 * started.
 */
final class StreamDeadlines {
    private final long eachNs;
    /** The deadline of each stream, or null while there are no deadlines. */
    private @Nullable LinkedHashMap<Long, Long> ends;

    StreamDeadlines(long eachNs) {
        this.eachNs = eachNs;
    }

    /** Starts the stream's timer, unless it is already running. */
    void begin(long stream, long nowNs) {
        LinkedHashMap<Long, Long> all = ends;
        if (all == null) {
            all = new LinkedHashMap<>(4);
            ends = all;
        }
        all.putIfAbsent(stream, nowNs + eachNs);
    }

    /** Restarts the stream's timer after progress, if it is running. */
    void renew(long stream, long nowNs) {
        if (end(stream)) {
            begin(stream, nowNs);
        }
    }

    /** Stops the stream's timer, and returns whether it was running. */
    boolean end(long stream) {
        LinkedHashMap<Long, Long> all = ends;
        if (all == null || all.remove(stream) == null) {
            return false;
        }
        if (all.isEmpty()) {
            ends = null;
        }
        return true;
    }

    /** Returns the earliest deadline. */
    long firstNs() {
        Map.Entry<Long, Long> first = ends == null ? null : ends.firstEntry();
        return first == null ? Env.NEVER : first.getValue();
    }

    /** Returns the first stream whose deadline has passed, or null. */
    @Nullable
    Long overdue(long nowNs) {
        Map.Entry<Long, Long> first = ends == null ? null : ends.firstEntry();
        return first == null || first.getValue() > nowNs ? null : first.getKey();
    }

    void clear() {
        ends = null;
    }
}

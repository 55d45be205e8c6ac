package dev.starling.mux;

import dev.starling.core.Env;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Streams that have a while each to get on, all equally long: the one that began first is late first. */
final class StreamDeadlines {
    private final long eachNs;
    /** When the time of each is over; none while there are none. */
    private @Nullable LinkedHashMap<Long, Long> ends;

    StreamDeadlines(long eachNs) {
        this.eachNs = eachNs;
    }

    /** The stream's time begins, unless it has begun already. */
    void begin(long stream, long nowNs) {
        LinkedHashMap<Long, Long> all = ends;
        if (all == null) {
            all = new LinkedHashMap<>(4);
            ends = all;
        }
        all.putIfAbsent(stream, nowNs + eachNs);
    }

    /** The stream has got on: if its time is running, it begins anew. */
    void renew(long stream, long nowNs) {
        if (end(stream)) {
            begin(stream, nowNs);
        }
    }

    /** The stream needs no time any more; whether it had any. */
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

    /** When the first is late. */
    long firstNs() {
        Map.Entry<Long, Long> first = ends == null ? null : ends.firstEntry();
        return first == null ? Env.NEVER : first.getValue();
    }

    /** The first of those that are late, or null. */
    @Nullable
    Long overdue(long nowNs) {
        Map.Entry<Long, Long> first = ends == null ? null : ends.firstEntry();
        return first == null || first.getValue() > nowNs ? null : first.getKey();
    }

    void clear() {
        ends = null;
    }
}

package dev.starling.internal.inspector.recording;

import dev.starling.internal.core.util.BoundedMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Finds the two ends of a stream, which have the same peers, protocol and stream number. Either end may appear first. NATs
 * make addresses useless for telling parallel connections apart, so two connection ends are paired by their first common stream.
 */
final class StreamMatcher {
    private static final int KEYS_MAX = 20_000;
    private static final int CANDIDATES_MAX = 8;

    private record Key(Lane opener, Lane acceptor, Kind kind, long stream) {}

    private final Map<Key, List<StreamEnd>> unmatched = BoundedMap.fifo(KEYS_MAX);

    /** Pairs an end with its counterpart and returns true, or retains it until that appears. */
    boolean match(StreamEnd end, long stream) {
        Entry.Span span = end.span;
        if (!span.remote.observed) {
            return false;
        }
        Key key = end.outbound
                ? new Key(span.lane, span.remote, span.kind, stream)
                : new Key(span.remote, span.lane, span.kind, stream);
        List<StreamEnd> candidates = unmatched.computeIfAbsent(key, unused -> new ArrayList<>(1));
        // The latest comes first, because older ones are usually left from connections that have failed.
        StreamEnd other = candidates.reversed().stream()
                .filter(each -> each.outbound != end.outbound && canPair(each.connection, end.connection))
                .findFirst()
                .orElse(null);
        if (other == null) {
            if (candidates.size() == CANDIDATES_MAX) {
                candidates.removeFirst();
            }
            candidates.add(end);
            return false;
        }
        candidates.remove(other);
        if (candidates.isEmpty()) {
            unmatched.remove(key);
        }
        end.connection.remote = other.connection;
        other.connection.remote = end.connection;
        if (end.outbound) {
            end.pair(other);
        } else {
            other.pair(end);
        }
        return true;
    }

    private static boolean canPair(ConnectionEnd one, ConnectionEnd other) {
        if (one.remote != null || other.remote != null) {
            return other.equals(one.remote);
        }
        Route route = one.link.route();
        // The two peers of a circuit may reach their relay over different transports.
        return route.relayed() ? other.link.route().relayed() : route.equals(other.link.route());
    }
}

package dev.starling.net.tunnel;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;

/**
 * The datagrams that a target's address may still refuse, so that they can go to its next address. The ICMP error arrives later, and the
 * JDK does not reveal which datagram it is for. The sessions share one limit on memory. Not thread-safe.
 *
 * @param <S> the type of the sessions
 */
final class UnansweredRequests<S> {
    private static final int BYTES_MAX = 1 << 20;
    private static final int OVERHEAD_BYTES = 256;

    /** A datagram, the time of its arrival, and the number of addresses that have refused it. */
    record Request(ByteBuffer payload, long arrivedNs, int refusals) {
        Request refused() {
            return new Request(payload, arrivedNs, refusals + 1);
        }

        private int bytes() {
            return payload.remaining() + OVERHEAD_BYTES;
        }
    }

    private final SequencedMap<S, ArrayDeque<Request>> sessions = new LinkedHashMap<>();
    private int bytes;

    void add(S session, Request request) {
        sessions.computeIfAbsent(session, first -> new ArrayDeque<>(1)).add(request);
        bytes += request.bytes();
        while (bytes > BYTES_MAX) {
            ArrayDeque<Request> oldest = sessions.firstEntry().getValue();
            bytes -= oldest.remove().bytes();
            if (oldest.isEmpty()) {
                sessions.pollFirstEntry();
            }
        }
    }

    /** Forgets a session's datagrams, and returns them in order. */
    Collection<Request> remove(S session) {
        Collection<Request> removed = Objects.requireNonNullElse(sessions.remove(session), List.of());
        removed.forEach(request -> bytes -= request.bytes());
        return removed;
    }
}

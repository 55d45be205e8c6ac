package dev.starling.testbed.observe;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks messages in flight. It matches each arrival to its send by sender, receiver and content, because no ID may be
 * added to the peers' messages. Identical messages between the same pair are assumed to arrive in order. It is
 * thread-safe.
 */
public final class Flights {
    /** A message that has not arrived after this time counts as lost. */
    private static final long TIMEOUT_NS = 5_000_000_000L;

    private static final int MAX = 200_000;

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private record Key(int to, long content) {}

    private record Flight(Key key, long message, int from, long sentNs, String kind) {}

    private final Watch watch;
    private final Map<Key, ArrayDeque<Flight>> byContent = new HashMap<>();
    private final ArrayDeque<Flight> bySending = new ArrayDeque<>();
    private final Set<Long> open = new HashSet<>();
    private long messages;

    /** Creates a tracker that reports to this observer. */
    public Flights(Watch watch) {
        this.watch = watch;
    }

    /** Reports a sent message. */
    public synchronized void sent(long nowNs, int from, int to, String kind, byte[] content) {
        expire(nowNs);
        Flight flight = new Flight(new Key(to, hash(content)), messages++, from, nowNs, kind);
        byContent.computeIfAbsent(flight.key, key -> new ArrayDeque<>(2)).add(flight);
        bySending.add(flight);
        open.add(flight.message);
        watch.saw(new Observation.Sent(nowNs, flight.message, from, to, kind, content.length));
    }

    /** Reports a sent message that carries a published item. */
    public synchronized void sent(long nowNs, int from, int to, String kind, byte[] content, String item) {
        watch.carries(messages, item);
        sent(nowNs, from, to, kind, content);
    }

    /** Reports a message that was dropped at the sender. */
    public synchronized void stopped(long nowNs, int from, int to, String kind, int bytes, String reason) {
        long message = messages++;
        watch.saw(new Observation.Sent(nowNs, message, from, to, kind, bytes));
        watch.saw(new Observation.Lost(nowNs, message, from, to, kind, reason));
    }

    /**
     * Reports a message that the network dropped. It is ignored if its send was not observed.
     *
     * @param reason a human-readable reason
     */
    public synchronized void lost(long nowNs, int from, int to, byte[] content, String reason) {
        Flight flight = take(new Key(to, hash(content)), Optional.of(from));
        if (flight != null) {
            watch.saw(new Observation.Lost(nowNs, flight.message, flight.from, to, flight.kind, reason));
        }
    }

    /**
     * Reports a received message. It is ignored if its send was not observed.
     *
     * @param from the sender, if the receiver knows it; several peers may have sent the same content
     */
    public synchronized void received(long nowNs, Optional<Integer> from, int to, byte[] content) {
        Flight flight = take(new Key(to, hash(content)), from);
        if (flight != null) {
            watch.saw(new Observation.Received(nowNs, flight.message, flight.from, to, flight.kind, content.length));
        }
    }

    /** Removes and returns the oldest matching message in flight. */
    private @Nullable Flight take(Key key, Optional<Integer> from) {
        ArrayDeque<Flight> waiting = byContent.get(key);
        if (waiting == null) {
            return null;
        }
        for (Iterator<Flight> each = waiting.iterator(); each.hasNext(); ) {
            Flight flight = each.next();
            if (from.isEmpty() || from.get() == flight.from) {
                each.remove();
                if (waiting.isEmpty()) {
                    byContent.remove(key);
                }
                open.remove(flight.message);
                return flight;
            }
        }
        return null;
    }

    private void expire(long nowNs) {
        while (!bySending.isEmpty()) {
            Flight oldest = bySending.peek();
            boolean late = nowNs - oldest.sentNs > TIMEOUT_NS || bySending.size() >= MAX;
            if (open.contains(oldest.message)) {
                if (!late) {
                    return;
                }
                lose(oldest, nowNs);
            }
            bySending.poll();
        }
    }

    private void lose(Flight flight, long nowNs) {
        open.remove(flight.message);
        ArrayDeque<Flight> waiting = byContent.get(flight.key);
        if (waiting != null) {
            waiting.remove(flight);
            if (waiting.isEmpty()) {
                byContent.remove(flight.key);
            }
        }
        watch.saw(new Observation.Lost(
                nowNs, flight.message, flight.from, flight.key.to, flight.kind, "not seen to arrive within 5 s"));
    }

    private static long hash(byte[] content) {
        long h = content.length;
        int i = 0;
        for (; i + Long.BYTES <= content.length; i += Long.BYTES) {
            h = (h ^ (long) LONGS.get(content, i)) * 0x9e3779b97f4a7c15L;
            h ^= h >>> 29;
        }
        for (; i < content.length; i++) {
            h = h * 31 + content[i];
        }
        return h;
    }
}

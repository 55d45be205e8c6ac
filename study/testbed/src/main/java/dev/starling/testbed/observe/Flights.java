package dev.starling.testbed.observe;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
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

    private record Flight(Key key, Observation.Sent sent) {}

    private final Watch watch;
    private final Map<Key, ArrayDeque<Flight>> byContent = new HashMap<>();
    private final SequencedMap<Long, Flight> bySending = new LinkedHashMap<>();
    private long messages;

    /** Creates a tracker that reports to this observer. */
    public Flights(Watch watch) {
        this.watch = watch;
    }

    /**
     * Reports a sent message.
     *
     * @param item the published item that it carries, or an empty string
     */
    public synchronized void sent(long nowNs, int from, int to, String kind, byte[] content, String item) {
        expire(nowNs);
        Observation.Sent sent = new Observation.Sent(nowNs, messages++, from, to, kind, content.length, item);
        Flight flight = new Flight(new Key(to, hash(content)), sent);
        byContent.computeIfAbsent(flight.key, key -> new ArrayDeque<>(2)).add(flight);
        bySending.put(sent.message(), flight);
        watch.saw(sent);
    }

    /** Reports a message that was dropped at the sender. */
    public synchronized void stopped(long nowNs, int from, int to, String kind, int bytes, String reason) {
        Observation.Sent sent = new Observation.Sent(nowNs, messages++, from, to, kind, bytes, "");
        watch.saw(sent);
        watch.saw(new Observation.Lost(nowNs, sent, reason));
    }

    /** Reports a message that the network dropped, with a reason for the user. It is ignored if its send was not observed. */
    public synchronized void lost(long nowNs, int from, int to, byte[] content, String reason) {
        Observation.Sent sent = take(new Key(to, hash(content)), Optional.of(from));
        if (sent != null) {
            watch.saw(new Observation.Lost(nowNs, sent, reason));
        }
    }

    /**
     * Reports a received message. It is ignored if its send was not observed.
     *
     * @param from the sender, if the receiver knows it; several peers may have sent the same content
     */
    public synchronized void received(long nowNs, Optional<Integer> from, int to, byte[] content) {
        Observation.Sent sent = take(new Key(to, hash(content)), from);
        if (sent != null) {
            watch.saw(new Observation.Received(nowNs, sent));
        }
    }

    /** Removes and returns the oldest matching message in flight. */
    private Observation.@Nullable Sent take(Key key, Optional<Integer> from) {
        ArrayDeque<Flight> waiting = byContent.get(key);
        if (waiting == null) {
            return null;
        }
        for (Iterator<Flight> each = waiting.iterator(); each.hasNext(); ) {
            Observation.Sent sent = each.next().sent;
            if (from.isEmpty() || from.get() == sent.from()) {
                each.remove();
                if (waiting.isEmpty()) {
                    byContent.remove(key);
                }
                bySending.remove(sent.message());
                return sent;
            }
        }
        return null;
    }

    private void expire(long nowNs) {
        while (!bySending.isEmpty()) {
            Flight oldest = bySending.sequencedValues().getFirst();
            if (nowNs - oldest.sent.timeNs() <= TIMEOUT_NS && bySending.size() < MAX) {
                return;
            }
            take(oldest.key, Optional.empty());
            watch.saw(new Observation.Lost(nowNs, oldest.sent, "not seen to arrive within 5 s"));
        }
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

package dev.starling.topics;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Bytes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The messages on one outbound stream that may not have arrived, which a replacing stream sends again. GossipSub has no
 * acknowledgements, and other implementations reset the old stream with its unread data. The receiver's seen cache discards the
 * duplicates, and the messages keep their order.
 */
final class UnconfirmedFrames {
    /** The limit for the frames that the connection has taken. The stream's own limit bounds the others. */
    private static final long TAKEN_BYTES_MAX = 1 << 20;
    /** A frame counts as received if the connection took it this long before a time at which the neighbour responded. */
    private static final long IN_TRANSIT_NS = 3 * SECOND;

    /** A frame, or the tracker of the frame before it. */
    static final class Entry {
        final Bytes frame;
        final @Nullable PublishTracker tracker;
        final long queuedNs;
        /** The stream position at which the frame ends. */
        private final long end;
        /** The last time at which the frame was known to wait for the connection. */
        private long waitingNs;

        Entry(Bytes frame, @Nullable PublishTracker tracker, long end, long queuedNs, long nowNs) {
            this.frame = frame;
            this.tracker = tracker;
            this.end = end;
            this.queuedNs = queuedNs;
            waitingNs = nowNs;
        }
    }

    private final Deque<Entry> entries = new ArrayDeque<>(0);

    /** @param taken the stream position up to which the connection has taken data */
    void add(Entry entry, long taken) {
        entries.add(entry);
        while (!entries.isEmpty() && entries.getFirst().end <= taken - TAKEN_BYTES_MAX) {
            entries.removeFirst();
        }
    }

    /**
     * Forgets the frames that have probably arrived.
     *
     * @param responsive whether data has arrived from the neighbour since the previous call
     * @param ageMaxNs the age from which a second copy might outlive the receiver's seen cache
     */
    void expire(long taken, boolean responsive, long ageMaxNs, long nowNs) {
        for (Entry entry : entries.reversed()) {
            if (entry.end <= taken) {
                break;
            }
            entry.waitingNs = nowNs;
        }
        for (Entry first = entries.peek(); first != null && first.end <= taken; first = entries.peek()) {
            if (nowNs - first.queuedNs < ageMaxNs && !(responsive && nowNs - first.waitingNs >= IN_TRANSIT_NS)) {
                return;
            }
            entries.removeFirst();
        }
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    List<Entry> takeAll() {
        List<Entry> all = List.copyOf(entries);
        entries.clear();
        return all;
    }
}

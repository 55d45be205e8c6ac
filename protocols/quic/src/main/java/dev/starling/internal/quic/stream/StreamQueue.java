package dev.starling.internal.quic.stream;

import java.util.ArrayDeque;

/** A queue that holds each stream at most once, and allocates nothing for an entry. */
final class StreamQueue {
    private final ArrayDeque<QuicStream> streams = new ArrayDeque<>(2);
    private final int bit;

    /** Creates a queue with an index that no other queue of the connection has. */
    StreamQueue(int index) {
        bit = 1 << index;
    }

    boolean isEmpty() {
        return streams.isEmpty();
    }

    void add(QuicStream stream) {
        if ((stream.queues & bit) == 0) {
            stream.queues |= bit;
            streams.addLast(stream);
        }
    }

    QuicStream removeFirst() {
        QuicStream stream = streams.removeFirst();
        stream.queues &= ~bit;
        return stream;
    }

    /** Adds or removes a stream. */
    void set(QuicStream stream, boolean member) {
        if (member) {
            add(stream);
        } else if ((stream.queues & bit) != 0) {
            stream.queues &= ~bit;
            streams.remove(stream);
        }
    }
}

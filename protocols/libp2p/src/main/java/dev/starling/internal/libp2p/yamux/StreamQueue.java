package dev.starling.internal.libp2p.yamux;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * A FIFO queue that contains each stream at most once. It allocates memory only while it is not empty, because most
 * connections are idle.
 */
final class StreamQueue {
    private @Nullable SequencedSet<YamuxStream> streams;

    StreamQueue() {}

    boolean isEmpty() {
        return streams == null;
    }

    private SequencedSet<YamuxStream> allocated() {
        SequencedSet<YamuxStream> current = streams;
        if (current == null) {
            current = new LinkedHashSet<>(4);
            streams = current;
        }
        return current;
    }

    /** Appends the stream, unless it is already queued. */
    void add(YamuxStream stream) {
        allocated().add(stream);
    }

    void addFirst(YamuxStream stream) {
        allocated().addFirst(stream);
    }

    /**
     * Removes and returns the first stream.
     *
     * @throws IllegalStateException if the queue is empty
     */
    YamuxStream removeFirst() {
        SequencedSet<YamuxStream> current = streams;
        if (current == null) {
            throw new IllegalStateException("the stream queue is empty");
        }
        YamuxStream first = current.removeFirst();
        releaseIfEmpty(current);
        return first;
    }

    void remove(YamuxStream stream) {
        SequencedSet<YamuxStream> current = streams;
        if (current != null) {
            current.remove(stream);
            releaseIfEmpty(current);
        }
    }

    private void releaseIfEmpty(SequencedSet<YamuxStream> current) {
        if (current.isEmpty()) {
            streams = null;
        }
    }

    void clear() {
        streams = null;
    }
}

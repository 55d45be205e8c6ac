package dev.starling.mux;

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

    private SequencedSet<YamuxStream> some() {
        SequencedSet<YamuxStream> present = streams;
        if (present == null) {
            present = new LinkedHashSet<>(4);
            streams = present;
        }
        return present;
    }

    /** Appends the stream, unless it is already queued. */
    void add(YamuxStream stream) {
        some().add(stream);
    }

    void addFirst(YamuxStream stream) {
        some().addFirst(stream);
    }

    /**
     * Removes and returns the first stream.
     *
     * @throws IllegalStateException if the queue is empty
     */
    YamuxStream removeFirst() {
        SequencedSet<YamuxStream> present = streams;
        if (present == null) {
            throw new IllegalStateException("the stream queue is empty");
        }
        YamuxStream first = present.removeFirst();
        letGo(present);
        return first;
    }

    void remove(YamuxStream stream) {
        SequencedSet<YamuxStream> present = streams;
        if (present != null) {
            present.remove(stream);
            letGo(present);
        }
    }

    private void letGo(SequencedSet<YamuxStream> present) {
        if (present.isEmpty()) {
            streams = null;
        }
    }

    void clear() {
        streams = null;
    }
}

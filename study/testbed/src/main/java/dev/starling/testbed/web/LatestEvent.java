package dev.starling.testbed.web;

import dev.starling.internal.http.site.EventStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Sends an event that contains a whole state to all clients, and the latest one to each client that joins. It is thread-safe. */
final class LatestEvent {
    private final List<EventStream> readers = new ArrayList<>();
    private byte @Nullable [] latest;

    synchronized void join(EventStream reader) {
        if (latest != null) {
            reader.send(latest);
        }
        readers.add(reader);
    }

    synchronized void send(byte[] event) {
        latest = event;
        readers.removeIf(reader -> !reader.send(event));
    }

    synchronized boolean hasReaders() {
        readers.removeIf(EventStream::closed);
        return !readers.isEmpty();
    }

    synchronized void detachReaders() {
        readers.clear();
    }
}

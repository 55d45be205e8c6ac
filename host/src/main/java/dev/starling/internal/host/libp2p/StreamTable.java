package dev.starling.internal.host.libp2p;

import dev.starling.internal.core.util.Sparse;
import dev.starling.internal.host.libp2p.stream.BackgroundStream;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The listeners of a connection's streams, by stream number. Confined to the connection's event loop. */
final class StreamTable {
    private Map<Long, StreamListener> all = Map.of();
    /** Those that count as a {@link BackgroundStream}. */
    private Map<Long, StreamListener> background = Map.of();

    @Nullable
    StreamListener get(long stream) {
        return all.get(stream);
    }

    void put(long stream, StreamListener listener) {
        all = Sparse.with(all, stream, listener);
        if (listener.isBackground() && background.size() < BackgroundStream.PER_CONNECTION_MAX) {
            background = Sparse.with(background, stream, listener);
        }
    }

    boolean isBackground(long stream) {
        return !background.isEmpty() && background.containsKey(stream);
    }

    void remove(long stream) {
        all = Sparse.without(all, stream);
        background = Sparse.without(background, stream);
    }

    int count() {
        return all.size() - background.size();
    }

    /** Returns whether one of the streams {@linkplain StreamListener#delaysClose delays a close}. */
    boolean delayClose() {
        return all.values().stream().anyMatch(StreamListener::delaysClose);
    }

    /** Returns whether a host protocol uses one of the streams. */
    boolean hasProtocolStreams() {
        return count() > applications().size();
    }

    List<StreamListener> applications() {
        return all.values().stream().filter(StreamListener::isApplication).toList();
    }

    /** Returns the number of written bytes that have not been passed to the multiplexer. */
    long waitingBytes() {
        long bytes = 0;
        for (StreamListener listener : all.values()) {
            bytes += listener.waitingBytes();
        }
        return bytes;
    }

    List<Map.Entry<Long, StreamListener>> entries() {
        return List.copyOf(all.entrySet());
    }

    /** Removes and returns all listeners. */
    List<StreamListener> takeAll() {
        List<StreamListener> taken = List.copyOf(all.values());
        all = Map.of();
        background = Map.of();
        return taken;
    }
}

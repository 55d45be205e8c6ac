package dev.starling.internal.host.libp2p;

import dev.starling.internal.core.util.Sparse;
import dev.starling.internal.host.libp2p.stream.BackgroundStream;
import java.util.ArrayList;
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
        if (listener instanceof MachineStream<?> layer
                && layer.isBackground()
                && background.size() < BackgroundStream.PER_CONNECTION_MAX) {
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

    /** Returns whether an application still uses one of the streams. */
    boolean hasApplications() {
        return all.values().stream()
                .anyMatch(listener -> listener instanceof HostedStream stream && !stream.isClosed());
    }

    /** Returns whether one of the streams carries another connection. */
    boolean carryLinks() {
        return all.values().stream()
                .anyMatch(listener -> listener instanceof MachineStream<?> layer && layer.carriesLink());
    }

    /** Returns whether a host protocol uses one of the streams. */
    boolean hasProtocolStreams() {
        return all.values().stream().filter(MachineStream.class::isInstance).count() > background.size();
    }

    List<HostedStream> applications() {
        List<HostedStream> streams = new ArrayList<>();
        for (Object listener : all.values()) {
            if (listener instanceof HostedStream stream) {
                streams.add(stream);
            }
        }
        return streams;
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

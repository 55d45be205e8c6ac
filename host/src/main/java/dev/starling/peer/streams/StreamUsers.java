package dev.starling.peer.streams;

import dev.starling.core.Sparse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The listeners of a connection's streams, by stream number. Confined to the connection's event loop. */
final class StreamUsers {
    private Map<Long, StreamUser> all = Map.of();

    @Nullable
    StreamUser get(long stream) {
        return all.get(stream);
    }

    void put(long stream, StreamUser user) {
        all = Sparse.with(all, stream, user);
    }

    void remove(long stream) {
        all = Sparse.without(all, stream);
    }

    int count() {
        return all.size();
    }

    /** Returns whether an application still uses one of the streams. */
    boolean hasApplications() {
        return all.values().stream().anyMatch(user -> user instanceof HostedStream stream && !stream.isClosed());
    }

    /** Returns whether one of the streams carries another connection. */
    boolean carryLinks() {
        return all.values().stream().anyMatch(user -> user instanceof LayerStream<?> layer && layer.carriesLink());
    }

    /** Returns whether a host protocol uses one of the streams. */
    boolean hasLayers() {
        return all.values().stream().anyMatch(LayerStream.class::isInstance);
    }

    List<HostedStream> applications() {
        List<HostedStream> streams = new ArrayList<>();
        for (Object user : all.values()) {
            if (user instanceof HostedStream stream) {
                streams.add(stream);
            }
        }
        return streams;
    }

    /** Returns the number of written bytes that have not been passed to the multiplexer. */
    long waitingBytes() {
        long bytes = 0;
        for (StreamUser user : all.values()) {
            bytes += user.waitingBytes();
        }
        return bytes;
    }

    List<Map.Entry<Long, StreamUser>> entries() {
        return List.copyOf(all.entrySet());
    }

    /** Removes and returns all listeners. */
    List<StreamUser> takeAll() {
        List<StreamUser> taken = List.copyOf(all.values());
        all = Map.of();
        return taken;
    }
}

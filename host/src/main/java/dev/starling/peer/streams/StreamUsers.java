package dev.starling.peer.streams;

import dev.starling.core.Sparse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Who uses the streams of a connection, by their numbers. On the connection's loop. */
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

    /** Whether an application uses one of them. */
    boolean hasApplications() {
        return all.values().stream().anyMatch(user -> user instanceof HostedStream stream && !stream.isClosed());
    }

    /** Whether one of them carries another connection. */
    boolean carryLinks() {
        return all.values().stream().anyMatch(user -> user instanceof LayerStream<?> layer && layer.carriesLink());
    }

    /** Whether the host itself uses one. */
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

    /** What was written and not handed to the muxer, bytes. */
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

    /** All of them; none is left. */
    List<StreamUser> takeAll() {
        List<StreamUser> taken = List.copyOf(all.values());
        all = Map.of();
        return taken;
    }
}

package dev.starling.resumable;

import dev.starling.core.Env;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.util.BoundedMap;
import dev.starling.internal.host.problems.Limit;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The resumable streams of one host. A waiting stream has no connection whose limits would apply to it, so inbound streams have limits
 * here. This class is thread-safe, and takes no stream's lock while it holds its own.
 */
final class StreamRegistry {
    static final int INBOUND_MAX = 16_384;
    private static final int REFUSED_MAX = 1024;

    private final int inboundPerPeerMax;
    private final Map<StreamKey, ResumingStream> streams = new LinkedHashMap<>();
    private final Map<PeerId, Integer> inboundByPeer = new HashMap<>();
    /** The streams that could not be resumed. The OPEN frame of such a stream may still arrive on an older connection. */
    private final Map<StreamKey, Boolean> refused = BoundedMap.fifo(REFUSED_MAX);

    private int inbound;

    StreamRegistry(int inboundPerPeerMax) {
        this.inboundPerPeerMax = inboundPerPeerMax;
    }

    /** Adds a stream, unless its key has been used. */
    synchronized boolean add(ResumingStream stream) {
        if (refused.containsKey(stream.key) || streams.putIfAbsent(stream.key, stream) != null) {
            return false;
        }
        count(stream.key, 1);
        return true;
    }

    synchronized boolean remove(ResumingStream stream) {
        boolean removed = streams.remove(stream.key, stream);
        if (removed) {
            count(stream.key, -1);
        }
        return removed;
    }

    private void count(StreamKey key, int change) {
        if (!key.opener()) {
            inbound += change;
            inboundByPeer.merge(key.remote(), change, (before, more) -> before + more == 0 ? null : before + more);
        }
    }

    /** Returns the stream that a RESUME frame names. If there is no such stream, the key can no longer be added. */
    synchronized @Nullable ResumingStream findOrRefuse(StreamKey key) {
        ResumingStream stream = streams.get(key);
        if (stream == null) {
            refused.put(key, true);
        }
        return stream;
    }

    synchronized List<ResumingStream> all() {
        return List.copyOf(streams.values());
    }

    synchronized boolean isEmpty() {
        return streams.isEmpty();
    }

    synchronized boolean hasRoomFor(PeerId remote) {
        return inbound < INBOUND_MAX && inboundOf(remote) < inboundPerPeerMax;
    }

    /** Describes the limit that leaves no room for a peer's stream. */
    Limit limitFor(PeerId remote) {
        boolean own = inboundOf(remote) >= inboundPerPeerMax;
        return new Limit(
                "resumable-streams",
                "ended a waiting resumable stream, or refused a new one",
                own ? inboundPerPeerMax + " inbound streams of one peer" : INBOUND_MAX + " inbound streams",
                own ? "raise the limit on inbound streams (PeerOptions.yamux)" : "use a shorter resume timeout");
    }

    private synchronized int inboundOf(PeerId remote) {
        return inboundByPeer.getOrDefault(remote, 0);
    }

    /** Returns the waiting stream that should make room for a new one of this peer: the oldest of the peer that has the most streams. */
    Optional<ResumingStream> victimFor(PeerId remote) {
        boolean own = inboundOf(remote) >= inboundPerPeerMax;
        return all().stream()
                .filter(stream ->
                        !stream.key.opener() && (!own || stream.key.remote().equals(remote)))
                .filter(stream -> stream.driver.waitingSinceNs() != Env.NEVER)
                .min(Comparator.comparingInt((ResumingStream stream) -> -inboundOf(stream.key.remote())));
    }
}

package dev.starling.topics;

import dev.starling.config.GossipConfig;
import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.collections.ExpiringMap;
import dev.starling.internal.host.listen.PathChoice;
import dev.starling.internal.host.spi.InternalConnection;
import dev.starling.internal.libp2p.gossipsub.Frames;
import dev.starling.internal.libp2p.gossipsub.GossipOutput;
import dev.starling.internal.libp2p.gossipsub.GossipVersion;
import dev.starling.internal.libp2p.gossipsub.PreparedRpc;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamUse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The gossipsub streams with all neighbours. When the host replaces a connection, the outbound stream moves with its unconfirmed
 * messages, the old inbound stream is read to its end, and the peer stays a neighbour throughout. Runs on the host's event loop unless a
 * method states otherwise.
 */
final class NeighbourStreams implements OutboundStream.Listener, InboundStream.Listener {
    private static final long REOPEN_DELAY_NS = 5_000_000_000L;
    /** The current stream of a neighbour, and those of two handovers. */
    private static final int INBOUND_MAX = 3;

    private static final int LOST_MAX = 64;

    interface Listener {
        /** Called when a peer has become a neighbour, or when a neighbour has a new stream. */
        void onUp(OutboundStream stream);

        void onDown(PeerId peer);

        PreparedRpc prepare(PeerId from, Bytes rpc);

        void onRpc(PreparedRpc rpc);

        /** Returns an RPC with a neighbour's subscriptions. */
        Bytes subscriptionsOf(PeerId peer);

        /** Called when a frame is dropped, because its neighbour reads too slowly. */
        void onDropped(GossipOutput.Weight weight);
    }

    private final ProtocolHost host;
    private final LinkLoop loop;
    private final Listener listener;
    private final Map<PeerId, OutboundStream> outbound = new LinkedHashMap<>();
    /** The outbound streams whose peers are neighbours. */
    private final Map<PeerId, OutboundStream> up = new LinkedHashMap<>();

    private final Map<PeerId, List<InboundStream>> inbound = new HashMap<>();
    private final Set<InboundStream> verifying = new LinkedHashSet<>(0);
    /** The last streams of the neighbours that were lost within {@link #cachedNs}. */
    private final ExpiringMap<PeerId, OutboundStream> lost;

    /** The peers that have recently ended a stream on an open connection. */
    private final ExpiringMap<PeerId, Boolean> refusing = new ExpiringMap<>(LOST_MAX);

    private final long cachedNs;
    private final long replayAgeMaxNs;
    private final Runnable stopListening;
    private boolean stopped;

    NeighbourStreams(ProtocolHost host, GossipConfig config, Listener listener) {
        lost = new ExpiringMap<>(LOST_MAX);
        cachedNs = config.gossip().historyLength() * config.mesh().heartbeatNs();
        replayAgeMaxNs = config.gossip().seenTtlNs() / 2;
        this.host = host;
        this.listener = listener;
        loop = host.eventLoop();
        stopListening = host.findProtocol(PathChoice.class)
                .map(paths -> paths.onRestored(this::onRestored))
                .orElse(() -> {});
    }

    @Nullable
    OutboundStream to(PeerId neighbour) {
        return up.get(neighbour);
    }

    Collection<OutboundStream> all() {
        return up.values();
    }

    void onIdentified(HostConnection connection) {
        OutboundStream current = outbound.get(connection.remote());
        if (current == null || (current.connection.relayed() && !connection.relayed())) {
            versionOf(connection).ifPresent(version -> open(connection, version));
        }
    }

    /** Leaves the circuit that has stood in for a direct connection. */
    private void onRestored(HostConnection connection) {
        if (!stopped && outbound.containsKey(connection.remote())) {
            onIdentified(connection);
        }
    }

    void onDisconnected(PeerId peer) {
        inbound.remove(peer);
        OutboundStream ended = outbound.remove(peer);
        if (ended != null) {
            down(ended);
        }
    }

    /** Follows the host's choice of connections, and forgets the messages that have probably arrived. */
    void onHeartbeat() {
        lost.expire(loop.nowNs());
        refusing.expire(loop.nowNs());
        for (OutboundStream stream : List.copyOf(up.values())) {
            stream.expireUnconfirmed(replayAgeMaxNs, loop.nowNs());
            moveIfSuperseded(stream);
        }
    }

    /** Finishes all outbound streams. */
    void stop() {
        stopListening.run();
        stopped = true;
        for (OutboundStream stream : outbound.values()) {
            stream.finish();
            stream.abandon();
        }
        outbound.clear();
        up.clear();
    }

    // ---- outbound streams

    private static Optional<GossipVersion> versionOf(HostConnection connection) {
        return GossipVersion.newestFirst().stream()
                .filter(version -> connection.supportsProtocol(version.protocol()))
                .findFirst();
    }

    private boolean moveIfSuperseded(OutboundStream stream) {
        Optional<HostConnection> successor =
                InternalConnection.of(stream.connection).replacement();
        // The successor may not have been identified yet.
        successor.ifPresent(next -> open(next, versionOf(next).orElse(stream.version)));
        return successor.isPresent();
    }

    private void open(HostConnection connection, GossipVersion version) {
        PeerId peer = connection.remote();
        OutboundStream next = new OutboundStream(connection, version, this);
        OutboundStream before = outbound.put(peer, next);
        if (before != null) {
            if (before.version == version && up.replace(peer, before, next)) {
                listener.onUp(next);
                before.moveTo(next);
            } else {
                down(before);
            }
            before.finish();
        }
        connection
                .loop()
                .execute(() ->
                        connection.open(List.of(version.protocol()), new StreamUse<>(Frames.writing(version), next)));
    }

    /** Runs on the connection's event loop. */
    @Override
    public void ready(OutboundStream stream) {
        loop.execute(() -> {
            PeerId peer = stream.connection.remote();
            if (stream.equals(outbound.get(peer)) && up.putIfAbsent(peer, stream) == null) {
                listener.onUp(stream);
                OutboundStream before = lost.remove(peer, loop.nowNs());
                if (before != null) {
                    before.repeatOn(stream, loop.nowNs() - cachedNs);
                }
                List.copyOf(inboundOf(peer)).forEach(InboundStream::resume);
            }
        });
    }

    /** Runs on the connection's event loop. */
    @Override
    public void over(OutboundStream ended) {
        loop.execute(() -> {
            PeerId peer = ended.connection.remote();
            if (ended.equals(outbound.get(peer)) && !moveIfSuperseded(ended)) {
                outbound.remove(peer);
                down(ended);
                loop.timer(() -> reopen(peer)).at(loop.nowNs() + reopenDelayNs(ended));
            }
        });
    }

    /**
     * After the end of a connection, the peer may have another. A single reset is also repaired at once, while its messages can still be
     * repeated. A peer that keeps refusing the stream gets a delay.
     */
    private long reopenDelayNs(OutboundStream ended) {
        if (!ended.connection.isOpen()) {
            return 0;
        }
        PeerId peer = ended.connection.remote();
        boolean isFirst = !refusing.contains(peer, loop.nowNs()) && refusing.size() < LOST_MAX;
        refusing.put(peer, true, loop.nowNs() + 2 * REOPEN_DELAY_NS);
        return isFirst && ended.wasCut() ? 0 : REOPEN_DELAY_NS;
    }

    private void down(OutboundStream ended) {
        ended.abandon();
        PeerId peer = ended.connection.remote();
        if (up.remove(peer, ended)) {
            if (ended.hasUnconfirmed()) {
                lost.put(peer, ended, loop.nowNs() + cachedNs);
            }
            inboundOf(peer).forEach(remaining -> remaining.hold(listener.subscriptionsOf(peer)));
            listener.onDown(peer);
        }
    }

    private void reopen(PeerId peer) {
        for (HostConnection connection : host.connections()) {
            if (connection.remote().equals(peer) && connection.isOpen() && !stopped) {
                onIdentified(connection);
            }
        }
    }

    @Override
    public void onDropped(GossipOutput.Weight weight) {
        listener.onDropped(weight);
    }

    // ---- inbound streams

    private List<InboundStream> inboundOf(PeerId peer) {
        return inbound.getOrDefault(peer, List.of());
    }

    /** Runs on the connection's event loop. */
    @Override
    public void opened(InboundStream stream) {
        loop.execute(() -> {
            PeerId peer = stream.connection.remote();
            List<InboundStream> streams = inbound.computeIfAbsent(peer, first -> new ArrayList<>(1));
            streams.add(stream);
            if (streams.size() > INBOUND_MAX) {
                streams.removeFirst().reset();
            }
            OutboundStream opposite = outbound.get(peer);
            if (opposite != null) {
                opposite.neighbourFinished(false);
            }
            if (up.containsKey(peer)) {
                stream.resume();
            }
        });
    }

    @Override
    public PreparedRpc prepare(InboundStream from, Bytes rpc) {
        return listener.prepare(from.connection.remote(), rpc);
    }

    @Override
    public void onRpc(PreparedRpc rpc) {
        listener.onRpc(rpc);
    }

    @Override
    public void awaitVerification(InboundStream stream) {
        verifying.add(stream);
    }

    /** Continues with the streams that wait for a verification. */
    void onVerified() {
        List<InboundStream> waiting = List.copyOf(verifying);
        verifying.clear();
        waiting.forEach(InboundStream::drain);
    }

    @Override
    public void onFinished(InboundStream finished) {
        PeerId peer = finished.connection.remote();
        OutboundStream opposite = outbound.containsKey(peer) ? outbound.get(peer) : lost.get(peer, loop.nowNs());
        // A neighbour that has opened a later stream has only moved to another connection.
        List<InboundStream> streams = inboundOf(peer);
        boolean hasMoved = streams.contains(finished) && !streams.getLast().equals(finished);
        if (opposite != null && opposite.connection.equals(finished.connection) && !hasMoved) {
            opposite.neighbourFinished(true);
        }
    }

    @Override
    public void over(InboundStream ended) {
        inbound.computeIfPresent(ended.connection.remote(), (peer, streams) -> {
            streams.remove(ended);
            return streams.isEmpty() ? null : streams;
        });
    }
}

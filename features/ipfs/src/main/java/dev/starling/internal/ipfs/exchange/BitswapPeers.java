package dev.starling.internal.ipfs.exchange;

import dev.starling.core.Env;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.listen.PathChoice;
import dev.starling.internal.ipfs.bitswap.BitswapVersion;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The connected peers, and the connection on which each gets its Bitswap messages. Confined to the host's event loop. */
final class BitswapPeers {
    /** A relayed connection with a smaller quota serves only for hole punching. Kubo and Helia use no limited connection at all. */
    private static final long RELAY_BYTES_MIN = 16 << 20;

    private static final String TAG = "bitswap";
    private static final int ACTIVE_WEIGHT = 10;
    /** A peer counts as active for one to two of these periods after the last request for a block. */
    private static final long ACTIVE_NS = 30_000_000_000L;

    private static final class State {
        /** Runs while the peer is tagged. */
        LinkLoop.@Nullable Timer tagExpiry;

        boolean active;

        /** The connections, oldest first. */
        final List<HostConnection> connections = new ArrayList<>(1);

        @Nullable
        BitswapVersion version;

        /** Whether the version was assumed, and identify has not confirmed it yet. */
        boolean assumed;

        @Nullable
        OutboundStreams streams;

        /** The connection of the peer's latest wantlist. */
        @Nullable
        HostConnection requestedOn;

        /** The connection from which the peer has moved its wantlists. */
        @Nullable
        HostConnection leftByPeer;
    }

    private final ProtocolHost host;
    private final Map<PeerId, State> peers = new LinkedHashMap<>();
    private final BiConsumer<PeerId, Boolean> availability;
    private final Consumer<PeerId> moved;

    /**
     * @param availability learns when a peer becomes usable or unusable. Both are reported if its connection is replaced
     * @param moved learns when a peer's messages leave a connection that is still open
     */
    BitswapPeers(ProtocolHost host, BiConsumer<PeerId, Boolean> availability, Consumer<PeerId> moved) {
        this.moved = moved;
        this.host = host;
        this.availability = availability;
    }

    /**
     * Notes a connection, and chooses the peer's best one.
     *
     * @param used the version of a stream that the peer has opened, which may happen before identify has finished
     */
    void update(HostConnection connection, @Nullable BitswapVersion used) {
        if (!connection.isOpen()) {
            return;
        }
        State state = peers.computeIfAbsent(connection.remote(), peer -> new State());
        if (!state.connections.contains(connection)) {
            state.connections.add(connection);
        }
        if (state.assumed && connection.identified().isDone()) {
            state.assumed = false;
            if (!connection.supportsProtocol(BitswapVersion.V1_2.protocol())) {
                state.version = null;
                if (state.streams != null) {
                    state.streams = null;
                    availability.accept(connection.remote(), false);
                }
            }
        }
        if (state.version == null) {
            state.version = Arrays.stream(BitswapVersion.values())
                    .filter(version -> connection.supportsProtocol(version.protocol()))
                    .findFirst()
                    .orElse(used);
        }
        choose(connection.remote(), state);
    }

    /** Makes a provider usable a round trip before its identify message, which corrects the version if it is an older one. */
    void assumeCurrentVersion(PeerId provider) {
        State state = peers.get(provider);
        if (state != null
                && state.version == null
                && state.connections.stream().noneMatch(one -> one.identified().isDone())) {
            state.version = BitswapVersion.V1_2;
            state.assumed = true;
            choose(provider, state);
        }
    }

    /** Notes that blocks are requested from or by a peer, so that the host closes its connection after those that carry only probes. */
    void markActive(PeerId peer) {
        State state = peers.get(peer);
        if (state == null) {
            return;
        }
        state.active = true;
        if (state.tagExpiry == null) {
            host.tagPeer(peer, TAG, ACTIVE_WEIGHT);
            state.tagExpiry = host.eventLoop().timer(() -> expireTag(peer, state));
            expireTag(peer, state);
        }
    }

    private void expireTag(PeerId peer, State state) {
        LinkLoop.Timer timer = state.tagExpiry;
        if (timer == null) {
            return;
        }
        if (state.active) {
            state.active = false;
            timer.at(host.eventLoop().nowNs() + ACTIVE_NS);
        } else {
            timer.at(Env.NEVER);
            state.tagExpiry = null;
            host.tagPeer(peer, TAG, 0);
        }
    }

    void remove(PeerId peer) {
        State state = peers.remove(peer);
        if (state != null) {
            state.active = false;
            expireTag(peer, state);
        }
        if (state != null && state.streams != null) {
            availability.accept(peer, false);
        }
    }

    /** A peer sends a block once for each want, so the wants are repeated if one of several connections may have lost messages. */
    void onConnectionLost(PeerId peer, boolean withMessages) {
        State state = peers.get(peer);
        OutboundStreams before = state == null ? null : state.streams;
        if (streams(peer).filter(now -> now.equals(before)).isPresent() && withMessages) {
            availability.accept(peer, false);
            availability.accept(peer, true);
        }
    }

    /** Follows the host to another connection. The old one may still deliver what it holds, but the wants do not wait for that. */
    void onSuperseded(HostConnection old) {
        PeerId peer = old.remote();
        State state = peers.get(peer);
        if (state != null && state.streams != null) {
            if (old.equals(state.requestedOn)) {
                state.requestedOn = null;
            }
            choose(peer, state);
            onConnectionLost(peer, /* withMessages= */ true);
        }
    }

    /** Responds where the peer has moved its requests, because it learns of a failure on its side before this host does. */
    void onWantlist(HostConnection connection) {
        State state = peers.get(connection.remote());
        if (state == null || state.streams == null || connection.equals(state.requestedOn)) {
            return;
        }
        HostConnection current = state.streams.connection;
        boolean left = current.equals(state.requestedOn)
                || (state.connections.indexOf(connection) > state.connections.indexOf(current)
                        && !connection.relayed());
        state.requestedOn = connection;
        if (left && connection.isOpen() && isUsable(connection) && !isSuperseded(connection)) {
            moveTo(connection, state, state.streams);
            state.leftByPeer = current;
        }
    }

    private void moveTo(HostConnection connection, State state, OutboundStreams before) {
        state.streams = new OutboundStreams(host, connection, before.version);
        before.close();
        moved.accept(connection.remote());
    }

    /** Returns the connection of a peer's latest wantlist, or null. */
    @Nullable
    HostConnection requestedOn(PeerId peer) {
        State state = peers.get(peer);
        return state == null ? null : state.requestedOn;
    }

    boolean isSuperseded(HostConnection connection) {
        return host.findProtocol(PathChoice.class)
                .filter(paths -> paths.isSuperseded(connection))
                .isPresent();
    }

    /** Returns a lower number for a better connection. */
    private int rank(HostConnection connection, State state) {
        boolean left = connection.equals(state.leftByPeer) && state.requestedOn != null;
        return (isSuperseded(connection) ? 4 : 0) + (left ? 2 : 0) + (connection.relayed() ? 1 : 0);
    }

    void closeStreams() {
        for (State state : peers.values()) {
            if (state.streams != null) {
                state.streams.close();
            }
        }
    }

    /** Returns the streams to a peer, unless it has no usable connection. */
    Optional<OutboundStreams> streams(PeerId peer) {
        State state = peers.get(peer);
        if (state != null && state.streams != null && !state.streams.connection.isOpen()) {
            choose(peer, state);
        }
        return Optional.ofNullable(state == null ? null : state.streams);
    }

    /** Explains why a connected peer is not asked for blocks, or returns empty if it is asked or not connected. */
    Optional<String> obstacle(PeerId peer) {
        State state = peers.get(peer);
        if (state == null || state.streams != null) {
            return Optional.empty();
        }
        return Optional.of(
                state.connections.stream().anyMatch(BitswapPeers::isUsable)
                        ? "it does not support Bitswap"
                        : "it is reachable only through a relay with a small quota, and hole punching has not succeeded");
    }

    private void choose(PeerId peer, State state) {
        state.connections.removeIf(connection -> !connection.isOpen());
        state.requestedOn = state.connections.contains(state.requestedOn) ? state.requestedOn : null;
        state.leftByPeer = state.connections.contains(state.leftByPeer) ? state.leftByPeer : null;
        OutboundStreams before = state.streams;
        boolean alive = before != null && before.connection.isOpen();
        HostConnection best = state.connections.stream()
                .filter(BitswapPeers::isUsable)
                .min(Comparator.comparingInt(one -> rank(one, state)))
                .orElse(null);
        if (before != null && alive) {
            if (best != null && rank(best, state) < rank(before.connection, state)) {
                moveTo(best, state, before);
            }
            return;
        }
        state.streams = best == null || state.version == null ? null : new OutboundStreams(host, best, state.version);
        if (before != null) {
            availability.accept(peer, false);
        }
        if (state.streams != null) {
            availability.accept(peer, true);
        }
    }

    private static boolean isUsable(HostConnection connection) {
        return connection
                .relayLimit()
                .map(limit -> limit.bytesLeft().orElse(Long.MAX_VALUE) >= RELAY_BYTES_MIN)
                .orElse(true);
    }
}

package dev.starling.internal.host.liveness;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.util.BoundedMap;
import dev.starling.internal.host.serving.StarlingPeers;
import dev.starling.internal.libp2p.liveness.Need;
import dev.starling.internal.libp2p.relay.RelayCodec;
import dev.starling.peer.protocol.HostConnection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The addresses that have worked: those of peers, and those of the relays that lead to them. The peer store forgets an address after a
 * few failed dials, which a long outage causes. Runs on the host's event loop.
 */
final class KnownRoutes {
    private static final int PEERS_MAX = 1024;
    private static final int BOOTSTRAP_RELAYS_MAX = 2;
    private static final Multiaddr CIRCUIT = Multiaddr.parse("/p2p-circuit");

    /** @param address the relay's address, which ends with its peer id */
    record Relay(PeerId id, Multiaddr address) {
        static Relay of(HostConnection connection) {
            return new Relay(connection.remote(), connection.remoteAddress().withPeerId(connection.remote()));
        }

        /** Returns the relay in a circuit address. */
        static Optional<Relay> in(Multiaddr circuit) {
            List<Multiaddr.Component> before = circuit.components().stream()
                    .takeWhile(component -> component.protocol() != MultiaddrProtocol.P2P_CIRCUIT)
                    .toList();
            return before.size() < 2
                    ? Optional.empty()
                    : Multiaddr.of(before).peerId().map(id -> new Relay(id, Multiaddr.of(before)));
        }

        Multiaddr circuitTo(PeerId peer) {
            return address.encapsulate(CIRCUIT).withPeerId(peer);
        }
    }

    private final Map<PeerId, Multiaddr> dialed = BoundedMap.lru(PEERS_MAX);
    private final Map<PeerId, Relay> lastRelay = BoundedMap.lru(PEERS_MAX);
    private final Map<PeerId, Boolean> limited = BoundedMap.lru(PEERS_MAX);
    private final Map<PeerId, Relay> bootstrapRelays = BoundedMap.fifo(BOOTSTRAP_RELAYS_MAX);

    void record(HostConnection connection, boolean bootstrap) {
        PeerId remote = connection.remote();
        if (connection.relayed()) {
            Relay.in(connection.remoteAddress()).ifPresent(relay -> {
                lastRelay.put(remote, relay);
                setLimited(relay.id(), connection.relayLimit().isPresent());
            });
        } else if (connection.outbound()) {
            dialed.put(remote, connection.remoteAddress().withPeerId(remote));
            if (bootstrap && connection.supportsProtocol(RelayCodec.HOP.protocol())) {
                bootstrapRelays.put(remote, Relay.of(connection));
                // Other implementations have limits by default.
                limited.putIfAbsent(remote, !StarlingPeers.isStarling(connection));
            }
        }
    }

    void setLimited(PeerId relay, boolean value) {
        limited.put(relay, value);
    }

    boolean isLimited(PeerId relay) {
        return limited.getOrDefault(relay, true);
    }

    /** Returns the address at which this host has last dialed the peer directly. */
    Optional<Multiaddr> direct(PeerId peer) {
        return Optional.ofNullable(dialed.get(peer));
    }

    /** Returns the relays at which to meet a peer. Datagrams may go to any number of unknown peers, so they use no guess and no public service. */
    List<Relay> relays(PeerId peer, Set<Need> needs) {
        boolean stream = needs.contains(Need.OPENED_STREAM) || needs.contains(Need.ACCEPTED_STREAM);
        if (!stream && !needs.contains(Need.DATAGRAMS)) {
            return List.of();
        }
        Map<PeerId, Relay> relays = new LinkedHashMap<>(stream ? bootstrapRelays : Map.of());
        Optional.ofNullable(lastRelay.get(peer))
                .filter(last -> stream || !isLimited(last.id()))
                .ifPresent(last -> relays.putIfAbsent(last.id(), last));
        relays.remove(peer);
        return List.copyOf(relays.values());
    }
}

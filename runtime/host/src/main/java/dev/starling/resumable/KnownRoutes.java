package dev.starling.resumable;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.peer.listen.LimitedRelays;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.serving.StarlingPeers;
import dev.starling.relay.RelayCodec;
import dev.starling.util.BoundedMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The addresses that have worked: those of peers, and those of the relays that lead to them. The peer store forgets an address after a
 * few failed dials, which a long outage causes. Runs on the host's event loop.
 */
final class KnownRoutes {
    private static final int PEERS_MAX = 1024;
    private static final int BOOTSTRAP_RELAYS_MAX = 2;
    private static final Multiaddr CIRCUIT = Multiaddr.parse("/p2p-circuit");

    /**
     * A relay.
     *
     * @param address its address, which ends with its peer id
     * @param limited whether it limits its circuits. Other implementations do so by default
     */
    record Relay(PeerId id, Multiaddr address, boolean limited) {
        Multiaddr circuitTo(PeerId peer) {
            return address.encapsulate(CIRCUIT).withPeerId(peer);
        }
    }

    private final ProtocolHost host;
    private final Map<PeerId, Multiaddr> dialed = BoundedMap.lru(PEERS_MAX);
    private final Map<PeerId, Relay> lastRelay = BoundedMap.lru(PEERS_MAX);
    private final Map<PeerId, Relay> bootstrapRelays = BoundedMap.fifo(BOOTSTRAP_RELAYS_MAX);

    KnownRoutes(ProtocolHost host) {
        this.host = host;
    }

    void record(HostConnection connection) {
        PeerId remote = connection.remote();
        if (connection.relayed()) {
            relayOf(connection).ifPresent(relay -> lastRelay.put(remote, relay));
        } else if (connection.outbound()) {
            Multiaddr address = connection.remoteAddress().withPeerId(remote);
            dialed.put(remote, address);
            if (host.isBootstrapPeer(remote) && connection.supportsProtocol(RelayCodec.HOP.protocol())) {
                bootstrapRelays.put(
                        remote, new Relay(remote, address, /* limited= */ !StarlingPeers.isStarling(connection)));
            }
        }
    }

    private static Optional<Relay> relayOf(HostConnection relayed) {
        List<Multiaddr.Component> before = relayed.remoteAddress().components().stream()
                .takeWhile(component -> component.protocol() != MultiaddrProtocol.P2P_CIRCUIT)
                .toList();
        if (before.size() < 2) {
            return Optional.empty();
        }
        Multiaddr address = Multiaddr.of(before);
        return address.peerId()
                .map(id -> new Relay(id, address, relayed.relayLimit().isPresent()));
    }

    /** Returns the address at which this host has last dialed the peer directly, if it has. */
    List<Multiaddr> direct(PeerId peer) {
        Multiaddr address = dialed.get(peer);
        return address == null ? List.of() : List.of(address);
    }

    /** Returns the relays at which this host and the peer can probably meet. */
    List<Relay> relays(PeerId peer) {
        Map<PeerId, Relay> relays = new LinkedHashMap<>(bootstrapRelays);
        relays.replaceAll((id, relay) ->
                new Relay(id, relay.address(), LimitedRelays.isLimited(host, id).orElse(relay.limited())));
        Relay last = lastRelay.get(peer);
        if (last != null) {
            relays.merge(last.id(), last, (current, same) -> new Relay(last.id(), current.address(), last.limited()));
        }
        relays.remove(peer);
        return List.copyOf(relays.values());
    }
}

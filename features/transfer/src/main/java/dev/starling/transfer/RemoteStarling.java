package dev.starling.transfer;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.AbstractMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The peer id and addresses of the other side, if it is Starling.
 *
 * @param isSender whether it is a sender; two receivers that wait for the same sender can meet each other
 */
record RemoteStarling(PeerId peer, List<Multiaddr> addresses, boolean isSender) {
    /**
     * The key of the extension. An incompatible version uses another key, so that both sides fall back to
     * magic-wormhole's protocol.
     */
    private static final String NAME = "starling-4";

    private static final long VERSION = 1;
    private static final int ADDRESSES_MAX = 20;
    private static final int RELAYS_MAX = 4;

    /** Returns this peer's description for the version message, which other programs ignore. */
    static Map<String, @Nullable Object> own(ProtocolHost host, boolean isSender) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("transfer", VERSION);
        fields.put("gives", isSender);
        fields.put("peer", host.identity().peerId().toString());
        fields.put(
                "addresses",
                addresses(host).limit(ADDRESSES_MAX).map(Multiaddr::toString).toList());
        return Map.of(NAME, fields);
    }

    /** Returns a live view of a sender's description, because its id and addresses can change while it waits for a receiver. */
    static Map<String, @Nullable Object> ofSender(Transfers transfers) {
        return new AbstractMap<String, @Nullable Object>() {
            @Override
            public Set<Map.Entry<String, @Nullable Object>> entrySet() {
                return own(transfers.reachableHost(), true).entrySet();
            }
        };
    }

    /**
     * Returns the host's addresses, including relayed ones. A listening host reserves a slot at each bootstrap relay,
     * and will have it by the time it is dialed.
     */
    private static Stream<Multiaddr> addresses(ProtocolHost host) {
        List<Multiaddr> own = host.addresses();
        Stream<Multiaddr> relayed = host.bootstrap().stream()
                .filter(relay -> relay.peerId().isPresent() && !relay.has(MultiaddrProtocol.P2P_CIRCUIT))
                .limit(own.isEmpty() ? 0 : RELAYS_MAX)
                .map(relay -> relay.encapsulate(Multiaddr.parse("/p2p-circuit")));
        return Stream.concat(relayed, own.stream()).distinct();
    }

    static Optional<RemoteStarling> of(Map<?, ?> versions) {
        if (!(versions.get(NAME) instanceof Map<?, ?> fields)
                || !(fields.get("transfer") instanceof Long version)
                || version < VERSION
                || !(fields.get("peer") instanceof String peer)
                || !(fields.get("addresses") instanceof List<?> addresses)) {
            return Optional.empty();
        }
        try {
            PeerId id = PeerId.parse(peer);
            Multiaddr suffix = Multiaddr.parse("/p2p/" + id);
            return Optional.of(new RemoteStarling(
                    id,
                    addresses.stream()
                            .limit(ADDRESSES_MAX)
                            .map(address -> Multiaddr.parse(String.valueOf(address)))
                            .map(address -> address.peerId().isPresent() ? address : address.encapsulate(suffix))
                            .toList(),
                    Boolean.TRUE.equals(fields.get("gives"))));
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    /** Returns a copy with only the addresses that may be dialed. */
    RemoteStarling without(LoopbackPolicy machine) {
        return new RemoteStarling(peer, machine.allowed(addresses), isSender);
    }
}

package dev.starling.transfer;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The peer id and addresses of the other side, if it is Starling.
 *
 * @param gives whether it is a sender; two receivers that wait for the same sender can meet each other
 */
record Partner(PeerId peer, List<Multiaddr> addresses, boolean gives) {
    /**
     * The key of the extension. An incompatible version uses another key, so that both sides fall back to
     * magic-wormhole's protocol.
     */
    private static final String NAME = "starling-4";

    private static final long VERSION = 1;
    private static final int ADDRESSES_MAX = 20;
    private static final int RELAYS_MAX = 4;

    /** Returns this peer's description for the version message, which other programs ignore. */
    static Map<String, @Nullable Object> own(ProtocolHost host, boolean gives) {
        Map<String, @Nullable Object> told = new LinkedHashMap<>();
        told.put("transfer", VERSION);
        told.put("gives", gives);
        told.put("peer", host.identity().peerId().toString());
        told.put(
                "addresses",
                addresses(host).limit(ADDRESSES_MAX).map(Multiaddr::toString).toList());
        return Map.of(NAME, told);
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

    static Optional<Partner> of(Map<?, ?> versions) {
        if (!(versions.get(NAME) instanceof Map<?, ?> told)
                || !(told.get("transfer") instanceof Long version)
                || version < VERSION
                || !(told.get("peer") instanceof String peer)
                || !(told.get("addresses") instanceof List<?> addresses)) {
            return Optional.empty();
        }
        try {
            PeerId id = PeerId.parse(peer);
            Multiaddr suffix = Multiaddr.parse("/p2p/" + id);
            return Optional.of(new Partner(
                    id,
                    addresses.stream()
                            .limit(ADDRESSES_MAX)
                            .map(address -> Multiaddr.parse(String.valueOf(address)))
                            .map(address -> address.peerId().isPresent() ? address : address.encapsulate(suffix))
                            .toList(),
                    Boolean.TRUE.equals(told.get("gives"))));
        } catch (IllegalArgumentException nonsense) {
            return Optional.empty();
        }
    }

    /** Returns a copy with only the addresses that may be dialed. */
    Partner without(ThisMachine machine) {
        return new Partner(peer, machine.allowed(addresses), gives);
    }
}

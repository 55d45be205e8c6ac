package dev.starling.libp2p;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.PublicKey;
import dev.starling.identity.SignedEnvelope;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A snapshot of the data that a {@link PeerBook} has about one peer.
 *
 * @param addresses the peer's addresses without its id, best first
 * @param key the peer's public key, if it has been verified
 * @param protocols the protocols that the peer claims to support
 * @param agent the peer's agent version, or an empty string if it is unknown
 * @param record the peer's signed peer record, which has been verified
 * @param latencyNs the smoothed RTT
 * @param connected whether the peer is currently connected
 */
public record KnownPeer(
        PeerId peer,
        List<Address> addresses,
        Optional<PublicKey> key,
        List<String> protocols,
        String agent,
        Optional<SignedEnvelope> record,
        OptionalLong latencyNs,
        boolean connected) {
    /**
     * One address of a peer.
     *
     * @param untilNs the expiry time
     * @param failures the number of consecutive failed dials
     */
    public record Address(Multiaddr address, AddressKind kind, long untilNs, int failures) {}

    public KnownPeer {
        addresses = List.copyOf(addresses);
        protocols = List.copyOf(protocols);
    }
}

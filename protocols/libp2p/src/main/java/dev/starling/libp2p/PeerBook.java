package dev.starling.libp2p;

import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.SignedEnvelope;
import dev.starling.internal.libp2p.peerstore.AddressFilter;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The peer store, which holds the addresses, keys and protocols of other peers. It is not thread-safe, and all times
 * are on the {@code Env.nowNs} clock.
 *
 * <p>All contents are bounded. Peers that we have never reached are evicted before those that we have reached, and
 * connected peers are never evicted. Among the former, the victim is the oldest entry from the network that has
 * reported the most peers, so that one source cannot displace the entries of others.
 *
 * <p>An address that a dial has confirmed lasts while the peer is connected, and then for 7 days or 9 consecutive failures. One from a signed
 * peer record lasts 24 h, and one from any other peer 1 h, or 10 min after a failure. Both are removed after 3 failures.
 *
 * <p>An address at which a different peer authenticated is removed for this peer.
 *
 * <p>Applications do not implement this interface, and it may gain methods.
 */
public interface PeerBook {
    /** A placeholder for an unknown source on the internet. Only public addresses are accepted from it. */
    Optional<IpAddress> UNKNOWN_SOURCE = Optional.of(IpAddress.parse("198.51.100.1"));

    /**
     * Returns whether an address may be accepted from the given source. The rule prevents a remote peer from making us
     * dial hosts that only we can reach. A DNS name must be checked again after resolution.
     *
     * @param reporter the IP address of the source, or empty for local information
     */
    static boolean acceptable(Multiaddr address, Optional<IpAddress> reporter) {
        return AddressFilter.acceptable(address, reporter);
    }

    /**
     * Returns the {@link #acceptable} addresses without DNS names, for a caller that cannot apply the rule after
     * resolution.
     */
    static List<Multiaddr> acceptableIpAddresses(List<Multiaddr> addresses, IpAddress reporter) {
        return addresses.stream()
                .filter(address -> address.endpoint().isPresent() && acceptable(address, Optional.of(reporter)))
                .toList();
    }

    /**
     * Adds unauthenticated addresses of a peer. Addresses that name another peer or are not acceptable are skipped.
     *
     * @param reporter the IP address of the source, or empty for local information
     * @return the number of addresses accepted
     */
    int learned(PeerId peer, List<Multiaddr> addresses, Optional<IpAddress> reporter, long nowNs);

    /**
     * Stores a signed peer record, which replaces the peer's previous one.
     *
     * @param reporter the IP address of the source, which need not be the peer itself
     * @return false if the record is not newer than the stored one
     * @throws IllegalArgumentException if the envelope is not a peer record or its signature is invalid
     */
    boolean certified(SignedEnvelope envelope, Optional<IpAddress> reporter, long nowNs);

    /**
     * Stores a signed peer record that the caller has already verified.
     *
     * @param record the result of {@link PeerRecord#open} for the envelope
     */
    boolean certified(SignedEnvelope envelope, PeerRecord record, Optional<IpAddress> reporter, long nowNs);

    /** Returns the peer's addresses without its id, ordered by fewest failures and then by most trusted source. */
    List<Multiaddr> addresses(PeerId peer, long nowNs);

    /** Returns whether a dial to this address has reached the peer. */
    boolean confirmed(PeerId peer, Multiaddr address);

    /** Returns the smoothed RTT, or empty if it has not been measured. */
    OptionalLong latencyNs(PeerId peer);

    /** Returns all data about a peer, or empty if the peer is unknown. */
    Optional<KnownPeer> peer(PeerId peer, long nowNs);

    /** Returns all peers in the store, in insertion order. */
    List<PeerId> peers();
}

package dev.starling.internal.srp;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import java.util.List;

/**
 * The state that a peer persists from one run to the next (docs/protocol/srp.md §14).
 *
 * <p>A stored packet's ttl is its expiry time in seconds since 1970.
 *
 * @param peers the previously known peers; those with a NAT type are contacted immediately, and the others when more
 *     peers are needed
 * @param packets the cached packets, which are verified again when they are restored
 * @param clock the JOIN counter
 */
public record SrpState(List<KnownPeer> peers, List<SrpPacket> packets, long clock) {
    /** The state of a new peer. */
    public static final SrpState EMPTY = new SrpState(List.of(), List.of(), 0);

    public SrpState {
        peers = List.copyOf(peers);
        packets = List.copyOf(packets);
    }

    /**
     * A previously known peer.
     *
     * @param natBits the wire value of its NAT type, or 0 if it is unknown
     * @param indexed whether it is an indexed peer, which is publicly reachable and has no cluster
     */
    public record KnownPeer(Bytes peerId, Endpoint endpoint, int natBits, boolean indexed) {}
}

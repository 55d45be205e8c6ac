package dev.starling.internal.libp2p.swarm;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Ranks the addresses of a dial (RFC 8305 section 4; go-libp2p's dial ranker). Three lanes run in parallel: local
 * addresses, public ones and, after a delay, relayed ones. Within a lane, trusted addresses come before unverified
 * ones, and cheaper transports before costlier ones. Among equal addresses the families alternate, starting with IPv6.
 */
final class DialRanker {
    /** A class of addresses. The lanes are dialed in parallel. */
    enum Lane {
        LOCAL,
        PUBLIC,
        RELAY
    }

    /** The address families that alternate within a lane. A DNS name may resolve to either IP version. */
    private enum Family {
        IPV6,
        IPV4,
        NAME
    }

    /**
     * An address to dial.
     *
     * @param address the address, without a trailing peer id
     * @param expected the peer that it must lead to
     * @param unverified whether the address was only reported by other peers and has never led to this one
     */
    record Candidate(Multiaddr address, Optional<PeerId> expected, boolean unverified) {
        Lane lane() {
            if (address.has(MultiaddrProtocol.P2P_CIRCUIT)) {
                return Lane.RELAY;
            }
            return address.endpoint()
                    .map(Endpoint::ip)
                    .filter(ip -> ip.isLoopback() || ip.isPrivate())
                    .map(ip -> Lane.LOCAL)
                    .orElse(Lane.PUBLIC);
        }

        // These methods are explicit, because linking the generated ones on first use takes longer than a dial.
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Candidate that
                    && unverified == that.unverified
                    && address.equals(that.address)
                    && expected.equals(that.expected);
        }

        @Override
        public int hashCode() {
            return 31 * address.hashCode() + expected.hashCode();
        }

        /** Returns whether the address is on the public IPv6 internet, which may be a black hole. */
        boolean publicIpv6() {
            return lane() == Lane.PUBLIC && family(address) == Family.IPV6;
        }
    }

    private DialRanker() {}

    /** Returns the candidates, best first. The sort is stable, and the order between lanes has no meaning. */
    static List<Candidate> order(List<Candidate> candidates) {
        TreeMap<Integer, List<Candidate>> byTransport = new TreeMap<>();
        for (Candidate candidate : candidates) {
            byTransport
                    .computeIfAbsent(rank(candidate), rank -> new ArrayList<>())
                    .add(candidate);
        }
        List<Candidate> ordered = new ArrayList<>(candidates.size());
        byTransport.values().forEach(alike -> interleave(alike, ordered));
        return ordered;
    }

    private static void interleave(List<Candidate> alike, List<Candidate> out) {
        List<ArrayDeque<Candidate>> turns = new ArrayList<>();
        for (Family family : Family.values()) {
            ArrayDeque<Candidate> members = new ArrayDeque<>();
            alike.stream().filter(c -> family(c.address()) == family).forEach(members::add);
            turns.add(members);
        }
        int end = out.size() + alike.size();
        while (out.size() < end) {
            for (ArrayDeque<Candidate> members : turns) {
                if (!members.isEmpty()) {
                    out.add(members.removeFirst());
                }
            }
        }
    }

    /** Returns the sort key. Confirmed addresses and those from the application come before those from other peers. */
    private static int rank(Candidate candidate) {
        return (candidate.unverified() ? 10 : 0) + transport(candidate.address());
    }

    /**
     * Ranks transports by the round trips until the first byte: QUIC takes one, and TCP with its upgrade four. Rarely
     * supported transports come last.
     */
    private static int transport(Multiaddr address) {
        if (address.has(MultiaddrProtocol.WEBTRANSPORT)) {
            return 4;
        }
        if (address.has(MultiaddrProtocol.QUIC_V1)) {
            return 0;
        }
        if (address.has(MultiaddrProtocol.WEBRTC_DIRECT) || address.has(MultiaddrProtocol.WEBRTC)) {
            return 5;
        }
        if (!address.has(MultiaddrProtocol.TCP)) {
            return 6;
        }
        if (address.has(MultiaddrProtocol.WSS)
                || (address.has(MultiaddrProtocol.WS) && address.has(MultiaddrProtocol.TLS))) {
            return 3;
        }
        return address.has(MultiaddrProtocol.WS) ? 2 : 1;
    }

    private static Family family(Multiaddr address) {
        MultiaddrProtocol host = address.components().getFirst().protocol();
        if (host == MultiaddrProtocol.DNS6) {
            return Family.IPV6;
        }
        // The endpoint treats IPv4-mapped addresses as IPv4.
        return address.endpoint()
                .map(Endpoint::ip)
                .map(DialRanker::family)
                .orElse(host == MultiaddrProtocol.IP6 ? Family.IPV6 : Family.NAME);
    }

    private static Family family(IpAddress ip) {
        return ip.v4() ? Family.IPV4 : Family.IPV6;
    }
}

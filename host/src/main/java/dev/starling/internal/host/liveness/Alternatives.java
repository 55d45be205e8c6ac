package dev.starling.internal.host.liveness;

import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.internal.libp2p.liveness.Medium;
import dev.starling.internal.libp2p.liveness.Preference;
import dev.starling.peer.protocol.HostConnection;
import java.util.List;
import java.util.Optional;

/** Names and finds the connections that can stand in for one that works badly. */
final class Alternatives {
    private Alternatives() {}

    static Medium mediumOf(Multiaddr address) {
        if (address.has(MultiaddrProtocol.P2P_CIRCUIT)) {
            return Medium.CIRCUIT;
        }
        return address.has(MultiaddrProtocol.QUIC_V1) ? Medium.QUIC : Medium.TCP;
    }

    /** Returns whether another medium could be faster. On loopback no network intervenes, and other transports were chosen for a reason. */
    static boolean existFor(HostConnection connection) {
        Multiaddr remote = connection.remoteAddress();
        return Liveness.ip(remote).filter(IpAddress::isLoopback).isEmpty()
                && (mediumOf(remote) != Medium.TCP || remote.has(MultiaddrProtocol.TCP));
    }

    /** Returns a listen address with the other direct medium. It has the connection's IP address, so the peer cannot name a third party. */
    static Optional<Multiaddr> direct(HostConnection connection, List<Multiaddr> listening) {
        Multiaddr remote = connection.remoteAddress();
        boolean quic = mediumOf(remote) == Medium.QUIC;
        return listening.stream()
                .filter(address -> !connection.relayed() && Liveness.ip(address).equals(Liveness.ip(remote)))
                .filter(address -> address.components().size() == (quic ? 2 : 3)
                        && address.has(quic ? MultiaddrProtocol.TCP : MultiaddrProtocol.QUIC_V1))
                .findFirst();
    }

    /** Explains a preference to a user. */
    static String explain(Medium before, Preference reason) {
        String old = switch (before) {
            case QUIC -> "the QUIC connection";
            case TCP -> "the TCP connection";
            case CIRCUIT -> "the relayed connection";
        };
        return old
                + switch (reason) {
                    case SILENT -> " stopped responding";
                    case STALLED -> " delivered small packets but no data; the network may drop large UDP packets";
                    case SLOW ->
                        " was slower in a trial"
                                + (before == Medium.QUIC
                                        ? "; the network may throttle or drop UDP, or a machine may be overloaded"
                                        : "");
                };
    }
}

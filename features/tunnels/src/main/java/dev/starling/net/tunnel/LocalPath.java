package dev.starling.net.tunnel;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.peer.Connection;
import java.util.List;

/**
 * Finds a direct path between two machines in one local network that have met through a relay. Hosts do not advertise
 * private addresses through a relay, and many routers do not pass packets from inside to their own public address.
 */
final class LocalPath {
    static final int ADDRESSES_MAX = 4;

    private static final int PORT_MIN = 1024;

    private LocalPath() {}

    /** Returns those of a host's bound addresses that it may show to the other side of a relayed connection. */
    static List<Multiaddr> candidates(List<Multiaddr> bound, Connection connection) {
        boolean onOneMachine = connection
                .remoteAddress()
                .endpoint()
                .filter(at -> at.ip().isLoopback())
                .isPresent();
        return bound.stream()
                .filter(address -> connection.relayed()
                        && address.has(MultiaddrProtocol.TCP)
                        && address.components().size() == 2)
                .filter(address -> address.endpoint()
                        .filter(at -> at.port() >= PORT_MIN && at.ip().v4())
                        .filter(at ->
                                at.ip().isLoopback() ? onOneMachine : at.ip().isPrivate())
                        .isPresent())
                .limit(ADDRESSES_MAX)
                .toList();
    }

    /** Returns the candidates that are in the same /16 as one of the other side's. */
    static List<Multiaddr> near(List<Multiaddr> candidates, List<Multiaddr> others) {
        List<String> networks = others.stream().map(LocalPath::network).toList();
        return candidates.stream()
                .filter(address -> networks.contains(network(address)))
                .toList();
    }

    private static String network(Multiaddr address) {
        return address.endpoint()
                .map(Endpoint::ip)
                .map(IpAddress::toString)
                .orElse("")
                .replaceFirst("\\.[0-9]+\\.[0-9]+$", "");
    }
}

package dev.starling.peer;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The addresses on which a peer listens if the application names bootstrap peers but no listen address. A peer needs a listener to get a
 * relay reservation and to punch holes.
 */
final class DefaultListeners {
    private DefaultListeners() {}

    /**
     * Returns one free port for each IP family and transport of the bootstrap peers. The ports are on loopback if all
     * of those peers are on this machine.
     */
    static List<Multiaddr> of(List<Multiaddr> bootstrap) {
        boolean local = bootstrap.stream().allMatch(DefaultListeners::isLocal);
        Set<Multiaddr> listeners = new LinkedHashSet<>();
        for (Multiaddr address : bootstrap) {
            boolean v6 = address.has(MultiaddrProtocol.IP6) || address.has(MultiaddrProtocol.DNS6);
            String host = v6 ? (local ? "/ip6/::1" : "/ip6/::") : (local ? "/ip4/127.0.0.1" : "/ip4/0.0.0.0");
            listeners.add(Multiaddr.parse(host + "/tcp/0"));
            if (address.has(MultiaddrProtocol.QUIC_V1)) {
                listeners.add(Multiaddr.parse(host + "/udp/0/quic-v1"));
            }
        }
        return List.copyOf(listeners);
    }

    /** Returns the address of the SRP socket. A socket on loopback cannot send to another machine. */
    static Endpoint forSrp(List<Endpoint> bootstrap, List<Multiaddr> seeds) {
        boolean local = bootstrap.stream().allMatch(peer -> peer.ip().isLoopback())
                && seeds.stream().allMatch(DefaultListeners::isLocal);
        boolean v6 = !bootstrap.isEmpty()
                && bootstrap.stream().noneMatch(peer -> peer.ip().v4());
        return new Endpoint(IpAddress.parse(v6 ? (local ? "::1" : "::") : (local ? "127.0.0.1" : "0.0.0.0")), 0);
    }

    private static boolean isLocal(Multiaddr address) {
        return address.endpoint()
                .map(endpoint -> endpoint.ip().isLoopback())
                .orElseGet(() -> address.components().getFirst().text().equalsIgnoreCase("localhost"));
    }
}

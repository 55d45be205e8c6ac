package dev.starling.internal.host.flow;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;

/** The one IP address on which a peer listens, if there is one. Its other UDP sockets are then bound there instead of to all interfaces. */
public final class ListenIp {
    public static final ListenIp NONE = new ListenIp(List.of(), (own, to) -> false);

    private final Optional<IpAddress> address;
    private final BiPredicate<IpAddress, Endpoint> canReach;

    /** @param canReach tests whether a socket that is bound to a local address has a route to a destination */
    public ListenIp(List<Multiaddr> listenAddresses, BiPredicate<IpAddress, Endpoint> canReach) {
        this.canReach = canReach;
        List<Optional<IpAddress>> all = listenAddresses.stream()
                .filter(one -> !one.has(MultiaddrProtocol.P2P_CIRCUIT))
                .map(one -> one.endpoint()
                        .map(Endpoint::ip)
                        .filter(ip -> !ip.isWildcard() && !one.has(MultiaddrProtocol.IP6ZONE)))
                .distinct()
                .toList();
        address = all.size() == 1 ? all.getFirst() : Optional.empty();
    }

    public Optional<IpAddress> address() {
        return address;
    }

    /** Returns the address if there are destinations, and a socket that is bound to it reaches them all. */
    public Optional<IpAddress> towards(List<Endpoint> destinations) {
        return address.filter(own -> !destinations.isEmpty()
                && destinations.stream().allMatch(to -> to.ip().v4() == own.v4() && canReach.test(own, to)));
    }
}

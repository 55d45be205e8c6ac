package dev.starling.internal.host.liveness;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.core.util.BoundedMap;
import dev.starling.internal.host.spi.InternalConnection;
import dev.starling.libp2p.IdentifyMessage;
import dev.starling.peer.protocol.HostConnection;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Finds the connections whose own address is gone. Different observers may see different addresses of one host, so only a change between
 * two reports of the same observer counts. Runs on the host's event loop.
 */
final class AddressChanges {
    private static final int OBSERVERS_MAX = 256;

    private record Route(IpAddress local, Multiaddr remote) {}

    private record Report(long createdNs, Multiaddr local, Endpoint observed) {}

    private final Map<Route, Report> reports = BoundedMap.lru(OBSERVERS_MAX);

    /** Records what the peer of a connection observes, and returns a test for the connections that this shows to have failed. */
    Optional<Predicate<HostConnection>> onIdentified(HostConnection connection) {
        Endpoint observed = observed(connection).orElse(null);
        IpAddress local = Liveness.ip(connection.localAddress()).orElse(null);
        if (observed == null || local == null || connection.relayed() || !Liveness.isBehindNat(connection)) {
            return Optional.empty();
        }
        Route route = new Route(local, connection.remoteAddress());
        Report before = reports.get(route);
        if (before != null && before.createdNs >= createdNs(connection)) {
            return Optional.empty();
        }
        reports.put(route, new Report(createdNs(connection), connection.localAddress(), observed));
        if (before == null || before.observed.equals(observed)) {
            return Optional.empty();
        }
        Predicate<HostConnection> older = one -> !one.relayed() && createdNs(one) < createdNs(connection);
        if (!before.observed.ip().equals(observed.ip())) {
            // A connection whose identify message has not arrived has used the same route.
            return Optional.of(older.and(one -> observed(one)
                    .map(seen -> seen.ip().equals(before.observed.ip()))
                    .orElseGet(() -> Liveness.isBehindNat(one)
                            && Liveness.ip(one.localAddress()).equals(Optional.of(local)))));
        }
        // Another local port has a mapping of its own.
        return before.local.equals(connection.localAddress())
                ? Optional.of(older.and(one ->
                        one.localAddress().equals(before.local) && observed(one).equals(Optional.of(before.observed))))
                : Optional.empty();
    }

    private static long createdNs(HostConnection connection) {
        return InternalConnection.of(connection).progress().createdNs();
    }

    private static Optional<Endpoint> observed(HostConnection connection) {
        return Liveness.identifyOf(connection)
                .flatMap(IdentifyMessage::observedAddress)
                .flatMap(Multiaddr::endpoint);
    }
}

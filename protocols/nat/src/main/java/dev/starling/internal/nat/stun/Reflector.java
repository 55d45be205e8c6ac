package dev.starling.internal.nat.stun;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One STUN server, identified by its IP address, and its responses during a check. Its claims about its alternate
 * address never affect the results of other servers.
 */
final class Reflector {
    /** The result of requesting a response from a different address or port. */
    enum Outcome {
        /** The test was not run, or the server does not support it. */
        UNKNOWN,
        CAME,
        /** No response arrived. */
        FILTERED
    }

    final Endpoint endpoint;
    /** The observed endpoints of the first socket, by the server endpoint that was queried. */
    final Map<Endpoint, Endpoint> observed = new LinkedHashMap<>();
    /** The observed ports of the sample sockets, by order. */
    final Map<Integer, Integer> ports = new LinkedHashMap<>();
    /** The server's alternate address and port (RFC 5780 §7.4). */
    @Nullable
    Endpoint alternate;

    Outcome fromOtherAddress = Outcome.UNKNOWN;
    Outcome fromOtherPort = Outcome.UNKNOWN;

    Reflector(Endpoint endpoint) {
        this.endpoint = endpoint;
    }

    boolean hasResponded() {
        return !observed.isEmpty();
    }

    /** Returns the first endpoint that the server observed. */
    Endpoint firstObserved() {
        return Objects.requireNonNull(observed.values().iterator().next());
    }

    /** Accepts an OTHER-ADDRESS only if it is plausible for this server. */
    void setAlternate(Optional<Endpoint> named) {
        alternate = named.filter(candidate -> isInSameScope(candidate)
                        && !candidate.ip().equals(endpoint.ip())
                        && candidate.port() != endpoint.port())
                .orElse(null);
    }

    /**
     * Returns whether we may send to an endpoint that this server has named. A public server must not direct us into a
     * private network, and no server may direct us to a multicast or broadcast address.
     */
    boolean isInSameScope(Endpoint named) {
        IpAddress ip = named.ip().unwrapIpv4();
        return isUnicast(named)
                && named.ip().v4() == endpoint.ip().v4()
                && ip.isLoopback() == endpoint.ip().isLoopback()
                && ip.isPrivate() == endpoint.ip().isPrivate();
    }

    /** Returns whether the endpoint is a valid unicast endpoint. */
    static boolean isUnicast(Endpoint named) {
        return named.port() != 0 && !named.ip().isWildcard() && !named.ip().isMulticastOrReserved();
    }

    /** Discards a FILTERED result if the alternate endpoint did not respond to a direct request either. */
    void discardInconclusive() {
        Endpoint remote = alternate;
        if (remote != null && fromOtherAddress == Outcome.FILTERED && !observed.containsKey(remote)) {
            fromOtherAddress = Outcome.UNKNOWN;
        }
        if (remote != null && fromOtherPort == Outcome.FILTERED && !observed.containsKey(otherPort(remote))) {
            fromOtherPort = Outcome.UNKNOWN;
        }
    }

    /** Returns the server's other three endpoints, or an empty list if it has no alternate address. */
    List<Endpoint> others() {
        Endpoint remote = alternate;
        return remote == null
                ? List.of()
                : List.of(otherPort(remote), new Endpoint(remote.ip(), endpoint.port()), remote);
    }

    Endpoint otherPort(Endpoint remote) {
        return new Endpoint(endpoint.ip(), remote.port());
    }

    /** Returns whether all its observations are equal, or empty if they all come from one server address. */
    Optional<Boolean> sameEverywhere() {
        boolean compared =
                observed.keySet().stream().map(Endpoint::ip).distinct().count() > 1;
        return compared ? Optional.of(observed.values().stream().distinct().count() == 1) : Optional.empty();
    }

    /**
     * Returns whether two ports of one server address made the same observation, or empty if no address was queried at
     * two ports.
     */
    Optional<Boolean> sameByAddress() {
        Map<IpAddress, Endpoint> first = new LinkedHashMap<>();
        boolean compared = false;
        for (Map.Entry<Endpoint, Endpoint> entry : observed.entrySet()) {
            Endpoint before = first.putIfAbsent(entry.getKey().ip(), entry.getValue());
            if (before != null && !before.equals(entry.getValue())) {
                return Optional.of(false);
            }
            compared |= before != null;
        }
        return compared ? Optional.of(true) : Optional.empty();
    }
}

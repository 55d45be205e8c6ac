package dev.starling.reach;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.liveness.DirectConnections;
import dev.starling.peer.Connection.Identified;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Collects the addresses at which other peers observe this host, as reported by identify. Only connections from a
 * listening port count. An address is trusted if several observers agree. A single observer may lie or be in the local
 * network, so its address is good only for a hole punching attempt. Runs on the host's event loop.
 */
final class ObservedAddresses implements HostProtocol {
    private static final int ADDRESSES_MAX = 16;
    private static final int OBSERVERS_MAX = 32;

    private @Nullable ProtocolHost host;
    /**
     * The observers of each address, with their network prefixes so that each network counts once. The newest address
     * comes last.
     */
    private final Map<Multiaddr, Map<PeerId, IpAddress>> observations = new LinkedHashMap<>();

    @Override
    public void begin(ProtocolHost given) {
        host = given;
    }

    @Override
    public void identified(HostConnection connection, Identified identified) {
        ProtocolHost present = host;
        if (connection.relayed() && present != null && !DirectConnections.exist(present, connection.remote())) {
            // The peer's earlier observations were made on a path that has failed.
            disconnected(connection.remote());
        }
        Optional<Endpoint> by = connection.remoteAddress().endpoint();
        Optional<Multiaddr> at = identified.message().observedAddress();
        if (connection.relayed() || by.isEmpty() || at.isEmpty()) {
            return;
        }
        Optional<Multiaddr> address = normalize(at.get(), connection);
        if (address.isPresent() && isPublic(address.get()) && fromListeningPort(connection)) {
            record(address.get(), connection.remote(), by.get().ip().prefix());
        }
    }

    /** Removes a disconnected peer's observations, because they become stale when a laptop changes networks. */
    @Override
    public void disconnected(PeerId peer) {
        observations.values().forEach(observers -> observers.remove(peer));
        observations.values().removeIf(Map::isEmpty);
    }

    /**
     * Records an observation. It replaces the peer's earlier ones for the same transport, or for another IP address in
     * the same family.
     */
    void record(Multiaddr address, PeerId peer, IpAddress network) {
        observations.forEach((known, by) -> {
            if (protocolsOf(known).equals(protocolsOf(address))
                    || (isSameFamily(known, address) && !isSameIp(known, address))) {
                by.remove(peer);
            }
        });
        observations.values().removeIf(Map::isEmpty);
        Map<PeerId, IpAddress> before = observations.remove(address);
        Map<PeerId, IpAddress> observers = before == null ? new HashMap<>() : before;
        if (observers.size() < OBSERVERS_MAX) {
            observers.put(peer, network);
        }
        if (observations.size() >= ADDRESSES_MAX) {
            // Addresses that single peers report must not displace one on which many agree.
            observations.remove(Collections.min(
                            observations.entrySet(),
                            Comparator.comparingInt(known -> known.getValue().size()))
                    .getKey());
        }
        observations.put(address, observers);
    }

    /** Returns whether a connection uses a local listening port. Any other observed port cannot accept connections. */
    private boolean fromListeningPort(HostConnection connection) {
        ProtocolHost present = host;
        Optional<Integer> port = connection.localAddress().endpoint().map(Endpoint::port);
        return present != null
                && port.isPresent()
                && present.addresses().stream()
                        .filter(address -> !address.has(MultiaddrProtocol.P2P_CIRCUIT))
                        .anyMatch(address ->
                                address.endpoint().map(Endpoint::port).equals(port));
    }

    /**
     * Returns the observed IP address and port followed by the local transport suffix, such as {@code /ws}. Any suffix
     * from the observer is ignored.
     */
    private static Optional<Multiaddr> normalize(Multiaddr observed, HostConnection connection) {
        List<Multiaddr.Component> own = connection.localAddress().components();
        List<Multiaddr.Component> theirs = observed.components();
        if (theirs.size() < 2
                || own.size() < 2
                || theirs.get(1).protocol() != own.get(1).protocol()) {
            return Optional.empty();
        }
        List<Multiaddr.Component> all = new ArrayList<>(theirs.subList(0, 2));
        all.addAll(own.subList(2, own.size()));
        return Optional.of(Multiaddr.of(all));
    }

    static boolean isPublic(Multiaddr address) {
        return !address.has(MultiaddrProtocol.P2P_CIRCUIT)
                && address.endpoint()
                        .map(Endpoint::ip)
                        .map(IpAddress::unwrapIpv4)
                        .filter(ip ->
                                !ip.isLoopback() && !ip.isPrivate() && !ip.isWildcard() && !ip.isMulticastOrReserved())
                        .isPresent();
    }

    /** Removes all IPv6 addresses but the first. A host has many temporary ones (RFC 8981), which would crowd out other transports. */
    static List<Multiaddr> withOneIpv6Address(List<Multiaddr> addresses) {
        Optional<Multiaddr> first = addresses.stream()
                .filter(address -> address.has(MultiaddrProtocol.IP6))
                .findFirst();
        return addresses.stream()
                .filter(address -> !address.has(MultiaddrProtocol.IP6) || isSameIp(address, first.orElseThrow()))
                .toList();
    }

    /**
     * Returns the addresses whose IP address a second network confirms, if there is a second observing network. The
     * most observed come first.
     */
    List<Multiaddr> confirmed() {
        return observedByAtLeast(1).stream()
                .filter(address -> countNetworks(other -> isSameIp(other, address))
                        >= Math.min(2, countNetworks(other -> isSameFamily(other, address))))
                .toList();
    }

    private long countNetworks(Predicate<Multiaddr> which) {
        return observations.entrySet().stream()
                .filter(one -> which.test(one.getKey()))
                .flatMap(one -> one.getValue().values().stream())
                .distinct()
                .count();
    }

    private static boolean isSameIp(Multiaddr one, Multiaddr other) {
        return one.components().getFirst().equals(other.components().getFirst());
    }

    private static boolean isSameFamily(Multiaddr one, Multiaddr other) {
        return one.components().getFirst().protocol()
                == other.components().getFirst().protocol();
    }

    /** Returns the addresses that at least this many networks have observed. The most observed come first. */
    List<Multiaddr> observedByAtLeast(int observers) {
        return observations.entrySet().stream()
                .filter(one -> networks(one) >= observers)
                .sorted(Comparator.comparingLong(ObservedAddresses::networks).reversed())
                .map(Map.Entry::getKey)
                .toList();
    }

    /**
     * Guesses the external addresses of unobserved transports, assuming a NAT that preserves ports. For example, a host
     * that is connected only over QUIC has no observed TCP port. Use the result only for a hole punching attempt.
     */
    List<Multiaddr> guessed() {
        ProtocolHost present = host;
        if (present == null) {
            return List.of();
        }
        List<Multiaddr.Component> ips = observations.keySet().stream()
                .map(address -> address.components().getFirst())
                .distinct()
                .toList();
        return present.addresses().stream()
                .filter(own -> !own.has(MultiaddrProtocol.P2P_CIRCUIT)
                        && own.components().size() > 1)
                .filter(own -> observations.keySet().stream()
                        .noneMatch(address -> protocolsOf(address).equals(protocolsOf(own))))
                .flatMap(own -> ips.stream()
                        .filter(ip ->
                                ip.protocol() == own.components().getFirst().protocol())
                        .map(ip -> {
                            List<Multiaddr.Component> all = new ArrayList<>(own.components());
                            all.set(0, ip);
                            return Multiaddr.of(all);
                        }))
                .distinct()
                .toList();
    }

    static List<MultiaddrProtocol> protocolsOf(Multiaddr address) {
        return address.components().stream().map(Multiaddr.Component::protocol).toList();
    }

    private static long networks(Map.Entry<Multiaddr, Map<PeerId, IpAddress>> observations) {
        return observations.getValue().values().stream().distinct().count();
    }
}

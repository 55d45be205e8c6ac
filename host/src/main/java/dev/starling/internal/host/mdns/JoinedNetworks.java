package dev.starling.internal.host.mdns;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.core.Subnet;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.peer.protocol.LocalNetwork;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Tracks the networks on which a multicast group has been joined, with one socket for each. Confined to one event loop.
 */
public final class JoinedNetworks {
    /**
     * The changes found by one poll, by socket number.
     *
     * @param added the networks to join
     * @param renumbered the joined networks whose addresses have changed
     * @param removedSockets the sockets of networks that have disappeared
     */
    public record Changes(
            Map<Integer, LocalNetwork> added, Map<Integer, LocalNetwork> renumbered, List<Integer> removedSockets) {
        boolean any() {
            return !added.isEmpty() || !renumbered.isEmpty() || !removedSockets.isEmpty();
        }
    }

    private final Map<Integer, LocalNetwork> joined = new LinkedHashMap<>();
    private final Set<Integer> open = new LinkedHashSet<>();
    /** The networks on which the last join failed, so that each failure is reported only once. */
    private final Set<String> failedNetworks = new LinkedHashSet<>();

    private int sockets;

    public JoinedNetworks() {}

    public Changes update(List<LocalNetwork> now) {
        Changes changes = new Changes(new LinkedHashMap<>(), new LinkedHashMap<>(), new ArrayList<>());
        Map<String, Integer> known = new LinkedHashMap<>();
        joined.forEach((socket, network) -> known.put(network.toString(), socket));
        for (LocalNetwork network : now) {
            Integer socket = known.remove(network.toString());
            if (socket == null) {
                joined.put(sockets, network);
                changes.added().put(sockets++, network);
            } else if (!network.equals(joined.put(socket, network)) && open.contains(socket)) {
                changes.renumbered().put(socket, network);
            }
        }
        for (int socket : known.values()) {
            joined.remove(socket);
            open.remove(socket);
            changes.removedSockets().add(socket);
        }
        failedNetworks.retainAll(now.stream().map(LocalNetwork::toString).toList());
        return changes;
    }

    /**
     * Records that a socket has joined its group. Returns its network, or empty if that has disappeared in the
     * meantime.
     */
    public Optional<LocalNetwork> opened(int socket) {
        LocalNetwork network = joined.get(socket);
        if (network != null) {
            open.add(socket);
            failedNetworks.remove(network.toString());
        }
        return Optional.ofNullable(network);
    }

    /**
     * Records a failed join, which the next poll retries. Returns the network, or empty if its failure was already
     * reported.
     */
    public Optional<LocalNetwork> joinFailed(int socket) {
        LocalNetwork network = joined.remove(socket);
        open.remove(socket);
        return network != null && failedNetworks.add(network.toString()) ? Optional.of(network) : Optional.empty();
    }

    List<String> names() {
        return open.stream().map(socket -> String.valueOf(joined.get(socket))).toList();
    }

    /** Replaces the wildcards 0.0.0.0 and :: in these addresses with the addresses of the joined networks. */
    List<Multiaddr> withoutWildcards(List<Multiaddr> addresses) {
        List<Multiaddr> all = new ArrayList<>();
        for (Multiaddr address : addresses) {
            IpAddress ip = address.endpoint().map(Endpoint::ip).orElse(null);
            if (ip == null || !ip.isWildcard()) {
                all.add(address);
                continue;
            }
            for (LocalNetwork network : joined.values()) {
                for (Subnet subnet : network.subnets()) {
                    if (subnet.address().v4() == ip.v4()) {
                        all.add(at(subnet.address(), address));
                    }
                }
            }
        }
        return all.stream().distinct().toList();
    }

    private static Multiaddr at(IpAddress ip, Multiaddr wildcard) {
        List<Multiaddr.Component> components = new ArrayList<>(wildcard.components());
        MultiaddrProtocol protocol = ip.v4() ? MultiaddrProtocol.IP4 : MultiaddrProtocol.IP6;
        components.set(0, Multiaddr.Component.parse(protocol, ip.toString()));
        return Multiaddr.of(components);
    }
}

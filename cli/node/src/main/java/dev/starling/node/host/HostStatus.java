package dev.starling.node.host;

import dev.starling.encoding.PeerId;
import dev.starling.net.tunnel.TunnelAddress;
import dev.starling.net.tunnel.TunnelUsage;
import dev.starling.node.profile.Contacts;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.reach.Connectivity;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** A snapshot of a host's contacts and tunnels, for {@code starling status}. */
public record HostStatus(List<Contact> contacts, List<Tunnel> tunnels) {
    private static final Duration PING_TIMEOUT = Duration.ofSeconds(2);

    /** The kinds of paths to a peer, best first. */
    public enum PathType {
        DIRECT,
        RELAYED,
        NONE
    }

    /**
     * The best connection to a peer that responds, or the best of all if none does.
     *
     * @param method how it was established, or an empty string without a connection
     * @param reason why the host has left another connection for this one, or else why it is not direct, if that is known
     * @param roundTrip empty if the peer did not answer a ping
     */
    public record Route(PathType type, String method, String reason, Optional<Duration> roundTrip) {
        static Route measure(Peer peer, Connection connection, Duration timeout) {
            Optional<Duration> roundTrip;
            try {
                roundTrip = Optional.of(connection.ping(timeout));
            } catch (PeerException silent) {
                roundTrip = Optional.empty();
            }
            return new Route(
                    connection.relayed() ? PathType.RELAYED : PathType.DIRECT,
                    Connectivity.pathKind(peer, connection).code(),
                    Connectivity.whyPreferred(connection)
                            .orElseGet(() -> connection.relayed()
                                    ? Connectivity.whyRelayed(peer, connection)
                                            .orElse("hole punching has not succeeded")
                                    : ""),
                    roundTrip);
        }
    }

    /** The connections of tunnels, of which {@code waiting} wait to resume, and their bytes since the host started. */
    public record Traffic(long connections, long waiting, long sentBytes, long receivedBytes) {
        static Traffic of(List<TunnelUsage> usage) {
            return new Traffic(
                    usage.stream().mapToLong(TunnelUsage::connections).sum(),
                    usage.stream().mapToLong(TunnelUsage::waitingConnections).sum(),
                    usage.stream().mapToLong(TunnelUsage::sentBytes).sum(),
                    usage.stream().mapToLong(TunnelUsage::receivedBytes).sum());
        }

        /** The two snapshots are taken a moment apart, so a difference can be negative. */
        Traffic minus(Traffic part) {
            return new Traffic(
                    Math.max(0, connections - part.connections),
                    Math.max(0, waiting - part.waiting),
                    Math.max(0, sentBytes - part.sentBytes),
                    Math.max(0, receivedBytes - part.receivedBytes));
        }
    }

    /** @param services the names of the tunnels that have open connections with this contact */
    public record Contact(
            String name, PeerId id, Route route, Traffic traffic, List<String> services, Optional<Instant> lastSeen) {}

    /**
     * One tunnel.
     *
     * @param address the target or the local address, or an empty string for connections on stdin and stdout
     * @param peers the peer of a forward, or the peers that have open connections to an exposed service
     * @param route the path of a forward
     * @param problem why the tunnel is not running, or an empty string
     */
    public record Tunnel(
            String name,
            boolean exposed,
            String address,
            List<String> peers,
            Optional<Route> route,
            Traffic traffic,
            String problem) {}

    /** Takes a snapshot, and blocks while it pings the connected peers. */
    public static HostStatus of(ProfileHost host) {
        return new Survey(host, Optional.empty()).take(List.of());
    }

    /** Like {@link #of(ProfileHost)}, with what {@code starling up} knows in addition. */
    public static HostStatus of(ProfileHost host, ContactLinks links, DeclaredServices declared) {
        return new Survey(host, Optional.of(links)).take(declared.failures());
    }

    private static final class Survey {
        private final ProfileHost host;
        private final Optional<ContactLinks> links;
        private final Contacts contacts;
        private final List<TunnelUsage> usage;
        private final Map<PeerId, Pending<Route>> routes = new LinkedHashMap<>();

        Survey(ProfileHost host, Optional<ContactLinks> links) {
            this.host = host;
            this.links = links;
            contacts = host.refresh();
            usage = host.usage().stream()
                    .filter(one -> !one.name().startsWith(ContactNetwork.INTERNAL_PREFIX))
                    .toList();
        }

        HostStatus take(List<DeclaredServices.Failure> failures) {
            // All pings run at once, so the survey takes only as long as the slowest.
            contacts.all().values().forEach(ticket -> probe(ticket.peerId()));
            host.forwarded().forEach(one -> one.peer().ifPresent(this::probe));
            usage.stream().filter(one -> !one.exposed()).forEach(one -> probe(one.peer()));
            Map<PeerId, Instant> seen = links.map(ContactLinks::lastSeen).orElse(Map.of());
            List<Contact> all = new ArrayList<>();
            contacts.all().forEach((name, ticket) -> all.add(contact(name, ticket.peerId(), seen)));
            List<Tunnel> tunnels = tunnels();
            for (DeclaredServices.Failure one : failures) {
                tunnels.add(new Tunnel(
                        one.name(),
                        one.exposed(),
                        one.address().toString(),
                        one.exposed() ? List.of() : List.of(one.peer()),
                        Optional.empty(),
                        Traffic.of(List.of()),
                        one.reason()));
            }
            return new HostStatus(all, tunnels);
        }

        private List<TunnelUsage> usage(Predicate<TunnelUsage> filter) {
            return usage.stream().filter(filter).toList();
        }

        private Contact contact(String name, PeerId id, Map<PeerId, Instant> seen) {
            List<TunnelUsage> own = usage(one -> one.peer().equals(id));
            List<String> services = own.stream()
                    .filter(one -> one.connections() > 0)
                    .map(TunnelUsage::name)
                    .distinct()
                    .toList();
            return new Contact(name, id, routeTo(id), Traffic.of(own), services, Optional.ofNullable(seen.get(id)));
        }

        private List<Tunnel> tunnels() {
            List<Tunnel> all = new ArrayList<>();
            host.offered()
                    .forEach((name, service) ->
                            service.target().ifPresent(target -> all.add(exposure(name, target.toString()))));
            List<TunnelUsage> atPorts = new ArrayList<>();
            for (ProfileHost.Forwarded forward : host.forwarded()) {
                TunnelAddress local = forward.forwarding().localAddress();
                List<TunnelUsage> own = local.isUdp()
                        ? usage(one -> !one.exposed()
                                && !atPorts.contains(one)
                                && one.name().equals(forward.name())
                                && forward.peer().map(one.peer()::equals).orElse(true))
                        : forward.service().usage();
                atPorts.addAll(own);
                all.add(forward(
                        forward.name(),
                        local.toString(),
                        forward.peer()
                                .or(() -> own.stream().map(TunnelUsage::peer).findFirst()),
                        Traffic.of(own)));
            }
            for (TunnelUsage total : usage(one -> !one.exposed())) {
                Traffic onStdio = Traffic.of(List.of(total))
                        .minus(Traffic.of(atPorts.stream()
                                .filter(one -> one.name().equals(total.name())
                                        && one.peer().equals(total.peer()))
                                .toList()));
                if (onStdio.connections() > 0) {
                    all.add(forward(total.name(), "", Optional.of(total.peer()), onStdio));
                }
            }
            return all;
        }

        private Tunnel exposure(String name, String target) {
            List<TunnelUsage> own = usage(one -> one.exposed() && one.name().equals(name));
            List<String> callers = own.stream()
                    .filter(one -> one.connections() > 0)
                    .map(one -> label(one.peer()))
                    .toList();
            return new Tunnel(name, true, target, callers, Optional.empty(), Traffic.of(own), "");
        }

        private Tunnel forward(String name, String local, Optional<PeerId> peer, Traffic traffic) {
            return new Tunnel(
                    name, false, local, peer.map(this::label).stream().toList(), peer.map(this::routeTo), traffic, "");
        }

        private String label(PeerId id) {
            return contacts.nameOf(id).orElse(id.toString());
        }

        private Route routeTo(PeerId id) {
            return probe(id)
                    .await(PING_TIMEOUT.multipliedBy(2))
                    .orElseGet(() -> new Route(PathType.NONE, "", "its connection does not respond", Optional.empty()));
        }

        private Pending<Route> probe(PeerId id) {
            return routes.computeIfAbsent(id, _ -> {
                ProtocolHost protocols = ProtocolHost.of(host.peer());
                Pending<Route> route = protocols.pending();
                List<Pending<Route>> bestFirst = new ArrayList<>();
                for (Connection connection : host.tunnels().connectionsOf(id).reversed().stream()
                        .sorted(Comparator.comparingInt(Survey::rank))
                        .toList()) {
                    Pending<Route> measured = protocols.pending();
                    protocols.spawn(
                            "status", () -> measured.complete(Route.measure(host.peer(), connection, PING_TIMEOUT)));
                    bestFirst.add(measured);
                }
                if (bestFirst.isEmpty()) {
                    String problem = links.flatMap(all -> all.problemOf(id)).orElse("");
                    route.complete(new Route(PathType.NONE, "", problem, Optional.empty()));
                } else {
                    protocols.spawn("status", () -> firstResponding(bestFirst).ifPresent(route::complete));
                }
                return route;
            });
        }

        /** A circuit is first only if it has replaced a direct connection that may still respond. */
        private static int rank(Connection connection) {
            return (Connectivity.whyPreferred(connection).isEmpty() ? 2 : 0) + (connection.relayed() ? 1 : 0);
        }

        /** After an address change, a failed connection stays open for a while beside the one that has replaced it. */
        private static Optional<Route> firstResponding(List<Pending<Route>> routes) {
            Optional<Route> first = Optional.empty();
            for (Pending<Route> pending : routes) {
                Optional<Route> route = pending.await(PING_TIMEOUT.multipliedBy(2));
                if (route.flatMap(Route::roundTrip).isPresent()) {
                    return route;
                }
                first = first.or(() -> route);
            }
            return first;
        }
    }
}

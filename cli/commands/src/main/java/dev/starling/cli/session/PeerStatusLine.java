package dev.starling.cli.session;

import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.JsonEvent.Inline;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerStatus;
import dev.starling.peer.World;
import dev.starling.reach.Connectivity;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Builds the JSON line with which a running command responds to {@code starling status}. */
public final class PeerStatusLine {
    /** The time for the host's event loop to answer. */
    private static final Duration VERDICT_WAIT = Duration.ofMillis(250);

    private final String command;
    private final World world;
    private final Peer peer;
    private final Duration began;

    public PeerStatusLine(String command, World world, Peer peer) {
        this.command = command;
        this.world = world;
        this.peer = peer;
        began = world.elapsed();
    }

    public String text() {
        return text(Optional.empty());
    }

    /** @param details a record with the further keys of this command */
    String text(Optional<Record> details) {
        List<Multiaddr> addresses = Stream.concat(
                        peer.addresses().stream(),
                        Connectivity.confirmedAddresses(peer).stream()
                                .map(address -> address.withPeerId(peer.peerId())))
                .distinct()
                .toList();
        PeerStatus status = peer.status();
        return new StatusEvent(
                        command,
                        ProcessHandle.current().pid(),
                        world.elapsed().minus(began).toSeconds(),
                        peer.peerId().toString(),
                        peer.peerId().toString(),
                        addresses.stream().map(Multiaddr::toString).toList(),
                        reached(withoutDoubtful(addresses)),
                        Connectivity.describeNat(peer).orElse(""),
                        status.natType(),
                        status.links().size(),
                        peer.connections().stream().map(this::connection).toList(),
                        status.counters(),
                        details)
                .toJson();
    }

    private List<Multiaddr> withoutDoubtful(List<Multiaddr> addresses) {
        List<Multiaddr> doubtful = Connectivity.unconfirmedAddresses(peer);
        return addresses.stream()
                .filter(address ->
                        address.withoutPeerId().filter(doubtful::contains).isEmpty())
                .toList();
    }

    /** Classifies the reachability: public, through a relay, or local only. A public address may be behind a firewall. */
    private String reached(List<Multiaddr> addresses) {
        if (Connectivity.confirmedAddresses(peer).stream()
                .anyMatch(address -> addresses.contains(address.withPeerId(peer.peerId())))) {
            return "directly";
        }
        if (addresses.stream().anyMatch(address -> address.has(MultiaddrProtocol.P2P_CIRCUIT))) {
            return "by-relay";
        }
        return addresses.stream().anyMatch(PeerStatusLine::isPublic) && peer.awaitReachable(VERDICT_WAIT)
                ? "directly"
                : "locally";
    }

    private static boolean isPublic(Multiaddr address) {
        if (address.has(MultiaddrProtocol.P2P_CIRCUIT) || address.endpoint().isEmpty()) {
            return false;
        }
        IpAddress ip = address.endpoint().get().ip();
        return !ip.isWildcard() && !ip.isLoopback() && !ip.isPrivate();
    }

    private ConnectionFields connection(Connection connection) {
        Map<String, Long> measured = connection.counters();
        return new ConnectionFields(
                connection.remote().toString(),
                connection.remoteAddress().toString(),
                connection.outbound() ? "outbound" : "inbound",
                connection.relayed() ? "relayed" : "direct",
                Connectivity.pathKind(peer, connection).code(),
                connection.streamCount(),
                Connectivity.whyPreferred(connection),
                measured.isEmpty() ? Optional.empty() : Optional.of(measured));
    }

    record StatusEvent(
            String command,
            long pid,
            long uptimeS,
            String peerId,
            String libp2pPeerId,
            List<String> addrs,
            String reached,
            String nat,
            String natType,
            int links,
            List<ConnectionFields> connections,
            Map<String, Long> counters,
            @Inline Optional<Record> details)
            implements JsonEvent {}

    record ConnectionFields(
            String peerId,
            String address,
            String direction,
            String path,
            String method,
            int streams,
            Optional<String> reason,
            Optional<Map<String, Long>> quic) {}
}

package dev.starling.cli.session;

import dev.starling.cli.frame.JsonLine;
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
        return json().end();
    }

    JsonLine json() {
        List<Multiaddr> addresses = Stream.concat(
                        peer.addresses().stream(),
                        Connectivity.confirmedAddresses(peer).stream()
                                .map(address -> address.withPeerId(peer.peerId())))
                .distinct()
                .toList();
        PeerStatus status = peer.status();
        return JsonLine.event("status")
                .with("command", command)
                .with("pid", ProcessHandle.current().pid())
                .with("uptimeS", world.elapsed().minus(began).toSeconds())
                .with("peerId", peer.peerId().toString())
                .with("libp2pPeerId", peer.peerId().toString())
                .with("addrs", addresses.stream().map(Multiaddr::toString).toList())
                .with("reached", reached(withoutDoubtful(addresses)))
                .with("nat", Connectivity.describeNat(peer).orElse(""))
                .with("natType", status.natType())
                .with("links", status.links().size())
                .with("connections", peer.connections(), this::connection)
                .within("counters", counters -> status.counters().forEach(counters::with));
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

    private void connection(JsonLine line, Connection connection) {
        line.with("peerId", connection.remote().toString())
                .with("address", connection.remoteAddress().toString())
                .with("direction", connection.outbound() ? "outbound" : "inbound")
                .with("path", connection.relayed() ? "relayed" : "direct")
                .with("method", Connectivity.pathKind(peer, connection).code())
                .with("streams", connection.streamCount());
        Connectivity.whyPreferred(connection).ifPresent(reason -> line.with("reason", reason));
        Map<String, Long> measured = connection.counters();
        if (!measured.isEmpty()) {
            line.within("quic", counters -> measured.forEach(counters::with));
        }
    }
}

package dev.starling.cli.session;

import dev.starling.cli.frame.JsonEvent;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.internal.host.spi.InternalPeer;
import dev.starling.internal.libp2p.relay.RelayStatus;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Reports each time that other networks gain or lose the means to reach a host, until it withdraws or closes. */
public final class ReachabilityReport {
    private static final Duration REACHABLE_WITHIN = Duration.ofSeconds(5);
    private static final Duration REACHABLE_BY_DHT_WITHIN = Duration.ofSeconds(30);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    /** The peer polls often while a caller waits, which would keep a host without a network busy. */
    private static final Duration SINGLE_CHECK = Duration.ofMillis(40);

    private final ListeningHost host;
    private final Peer peer;

    private final TunnelLog log;

    private ReachabilityReport(ListeningHost host, TunnelLog log) {
        this.host = host;

        this.log = log;
        peer = host.peer();
    }

    /** Starts reporting in the background, if there are bootstrap peers. */
    public static void start(ListeningHost host, List<Multiaddr> bootstrap, TunnelLog log) {
        if (!bootstrap.isEmpty()) {
            host.world().spawn("reachability", new ReachabilityReport(host, log)::run);
        }
    }

    /** Prints the event {@code reached}. */
    public static void print(TunnelLog log, List<String> addresses) {
        log.result(() -> new ReachedEvent(addresses), () -> "other peers can now reach this one");
    }

    private void run() {
        try {
            Refusals refusalsBefore = new Refusals(0, 0);
            while (awaitReachable(refusalsBefore)) {
                print(log, texts(peer.addresses()));
                refusalsBefore = refusals();
                while (host.isReachable() && peer.awaitReachable(CHECK_INTERVAL)) {
                    host.world().sleep(REACHABLE_WITHIN);
                }
            }
        } catch (PeerException closed) {
            // The host has ended.
        }
    }

    /** Returns false if the host has withdrawn instead. */
    private boolean awaitReachable(Refusals before) {
        boolean lookup =
                ProtocolHost.of(peer).bootstrap().stream().anyMatch(address -> address.has(MultiaddrProtocol.DNSADDR));
        Duration quietUntil = host.world().elapsed().plus(lookup ? REACHABLE_BY_DHT_WITHIN : REACHABLE_WITHIN);
        boolean reported = false;
        while (host.isReachable() && !peer.awaitReachable(reported ? SINGLE_CHECK : CHECK_INTERVAL)) {
            if (reported) {
                host.world().sleep(CHECK_INTERVAL);
            } else if (host.isReachable() && host.world().elapsed().compareTo(quietUntil) >= 0) {
                log.note("other networks cannot reach this peer, because " + obstacle(before)
                        + "; retrying periodically");
                reported = true;
            }
        }
        return host.isReachable();
    }

    /** The numbers of reservations that were refused because of an allow-list, and because of a limit. */
    private record Refusals(long denied, long limited) {}

    private Refusals refusals() {
        Map<String, Long> counters = peer.status().counters();
        return new Refusals(
                counters.getOrDefault("host.relay-" + RelayStatus.PERMISSION_DENIED.code(), 0L),
                counters.getOrDefault("host.relay-" + RelayStatus.RESERVATION_REFUSED.code(), 0L));
    }

    private String obstacle(Refusals before) {
        String nodes = String.join(", ", texts(ProtocolHost.of(peer).bootstrap()));
        if (nodes.isEmpty()) {
            return "it has no bootstrap peer";
        }
        Refusals now = refusals();
        if (now.limited() > before.limited()) {
            return "the relay at " + nodes
                    + " is full, or has had too many requests from this peer or its network (that passes"
                    + " within minutes, or its operator can raise the limits)";
        }
        if (now.denied() > before.denied()) {
            return "the relay at " + nodes + " refuses it (ask its operator to allow " + peer.peerId()
                    + ", or join its fleet)";
        }
        return InternalPeer.of(peer).protocolHost().bootstrapProblem().orElse("no relay was found through " + nodes);
    }

    private static List<String> texts(List<Multiaddr> addresses) {
        return addresses.stream().map(Multiaddr::toString).toList();
    }

    public record ReachedEvent(List<String> addrs) implements JsonEvent {}
}

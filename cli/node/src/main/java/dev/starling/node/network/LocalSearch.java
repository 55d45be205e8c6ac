package dev.starling.node.network;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.peer.Peer;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.PeerSearch;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** Finds contacts in the local network for a command without {@code up}, by asking for the beacons of those that it dials. */
public final class LocalSearch implements HostProtocol {
    /** The time for which a query can delay a seed's response that the contact is offline. */
    private static final Duration RESPONSE_WAIT = Duration.ofMillis(300);

    /** The time for three queries, which a search waits while no seed is connected. */
    private static final Duration FULL_WAIT = Duration.ofSeconds(5);

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);

    private final ProtocolHost host;
    private final Predicate<PeerId> wanted;
    private final LocalContacts neighbours;
    private final Map<PeerId, Multiaddr> sighted = new ConcurrentHashMap<>();

    /** The time of the first query for each contact. Only the host's event loop uses it. */
    private final Map<PeerId, Long> askedNs = new HashMap<>();

    private LocalSearch(Peer peer, Identity principal, Predicate<PeerId> wanted) {
        host = ProtocolHost.of(peer);
        this.wanted = wanted;
        // A note would appear in every login from such a network.
        neighbours = new LocalContacts(
                peer, principal, /* queries= */ true, sighted::put, _ -> host.incrementCounter("beacon-failed"));
    }

    /**
     * Adds the search to a peer, with which it ends.
     *
     * @param principal the identity by which the contacts know this machine
     * @param wanted selects the peers to look for, and must not block
     */
    public static void on(Peer peer, Identity principal, Predicate<PeerId> wanted) {
        LocalSearch search = new LocalSearch(peer, principal, wanted);
        search.neighbours.open();
        search.host.add(search);
    }

    @Override
    public void search(PeerSearch search) {
        PeerId contact = search.peer();
        if (!wanted.test(contact)) {
            return;
        }
        if (askedNs.putIfAbsent(contact, host.eventLoop().nowNs()) == null) {
            neighbours.update(askedNs.keySet());
        }
        endWhenDue(search, askedNs.getOrDefault(contact, 0L), search.beginLookup());
    }

    private void endWhenDue(PeerSearch search, long beganNs, Runnable done) {
        Optional.ofNullable(sighted.get(search.peer()))
                .ifPresent(address -> search.found(List.of(address.withPeerId(search.peer()))));
        boolean hasSeed = host.connections().stream().anyMatch(one -> host.isBootstrapPeer(one.remote()));
        Duration wait = hasSeed ? RESPONSE_WAIT : FULL_WAIT;
        long nowNs = host.eventLoop().nowNs();
        if (search.isOver() || nowNs - beganNs >= wait.toNanos()) {
            host.eventLoop().execute(done);
        } else {
            host.eventLoop().timer(() -> endWhenDue(search, beganNs, done)).at(nowNs + CHECK_INTERVAL.toNanos());
        }
    }
}

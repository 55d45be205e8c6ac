package dev.starling.internal.torrent.dht;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * An iterative lookup of the nodes closest to an id. It queries a few at a time, until the eight closest responsive
 * nodes have been queried.
 */
final class Lookup {
    private static final int PARALLELISM = 4;
    private static final int KNOWN_MAX = 200;

    final Bytes target;
    /** Whether it looks for a swarm's peers, as opposed to refreshing the routing table. */
    final boolean peers;

    private final TreeSet<DhtNode> known;
    private final Set<DhtNode> asked = new HashSet<>();
    private final Set<DhtNode> failed = new HashSet<>();
    private final Map<DhtNode, Bytes> tokens = new HashMap<>();
    private final Set<DhtNode> answered = new HashSet<>();
    private int inFlight;

    Lookup(Bytes target, boolean peers, List<DhtNode> first) {
        this.target = target;
        this.peers = peers;
        known = new TreeSet<>(
                DhtNode.byDistanceTo(target).thenComparing(node -> node.at().toString()));
        known.addAll(first);
    }

    /**
     * Adds candidates, at most one per IP address. This limits Sybil attacks and prevents using the lookup as a port
     * scanner.
     */
    void add(List<DhtNode> nodes) {
        for (DhtNode node : nodes) {
            IpAddress ip = node.at().ip();
            if (ip.isLoopback()
                    || known.stream().noneMatch(one -> network(one.at().ip()).equals(network(ip)))) {
                known.add(node);
            }
            if (known.size() > KNOWN_MAX) {
                known.pollLast();
            }
        }
    }

    /** Returns the key for that limit. An IPv6 host controls its whole /64. */
    private static IpAddress network(IpAddress ip) {
        return ip.v4() ? ip : ip.prefix();
    }

    /** Returns the next node to query, or empty if the lookup must wait or is complete. */
    Optional<DhtNode> next() {
        if (inFlight >= PARALLELISM) {
            return Optional.empty();
        }
        int closer = 0;
        for (DhtNode node : known) {
            if (closer >= RoutingTable.BUCKET_NODES) {
                break;
            }
            if (asked.add(node)) {
                inFlight++;
                return Optional.of(node);
            }
            closer += failed.contains(node) ? 0 : 1;
        }
        return Optional.empty();
    }

    void answered(DhtNode by, Bytes token, List<DhtNode> closer) {
        inFlight--;
        answered.add(by);
        if (!token.isEmpty()) {
            tokens.put(by, token);
        }
        add(closer);
    }

    void failed(DhtNode node) {
        inFlight--;
        failed.add(node);
    }

    boolean isOver() {
        return inFlight == 0;
    }

    int answers() {
        return answered.size();
    }

    /** Returns the closest nodes that have issued an announce token. */
    Map<DhtNode, Bytes> holders() {
        Map<DhtNode, Bytes> holders = new HashMap<>();
        List<DhtNode> closest = new ArrayList<>(known);
        closest.removeIf(node -> !tokens.containsKey(node));
        closest.stream().limit(RoutingTable.BUCKET_NODES).forEach(node -> holders.put(node, tokens.get(node)));
        return holders;
    }
}

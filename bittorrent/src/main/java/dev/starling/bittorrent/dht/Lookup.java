package dev.starling.bittorrent.dht;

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

/** A search for the nodes that are closest to an id: asks some at a time, until the eight closest that answer have been asked. */
final class Lookup {
    private static final int AT_ONCE = 4;
    private static final int KNOWN_MAX = 200;

    final Bytes target;
    /** Whether it is for a swarm, or only for company. */
    final boolean peers;

    private final TreeSet<DhtNode> known;
    private final Set<DhtNode> asked = new HashSet<>();
    private final Set<DhtNode> failed = new HashSet<>();
    private final Map<DhtNode, Bytes> tokens = new HashMap<>();
    private final Set<DhtNode> answered = new HashSet<>();
    private int underWay;

    Lookup(Bytes target, boolean peers, List<DhtNode> first) {
        this.target = target;
        this.peers = peers;
        known = new TreeSet<>(
                DhtNode.near(target).thenComparing(node -> node.at().toString()));
        known.addAll(first);
    }

    /** One for each address, so that nobody fills the search with ids of his own, or makes us knock at somebody's every port. */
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

    /** One who has IPv6 has a whole /64. */
    private static IpAddress network(IpAddress ip) {
        return ip.v4() ? ip : ip.prefix();
    }

    /** Whom to ask now; empty while answers are awaited, or at the end. */
    Optional<DhtNode> next() {
        if (underWay >= AT_ONCE) {
            return Optional.empty();
        }
        int closer = 0;
        for (DhtNode node : known) {
            if (closer >= DhtTable.BUCKET_NODES) {
                break;
            }
            if (asked.add(node)) {
                underWay++;
                return Optional.of(node);
            }
            closer += failed.contains(node) ? 0 : 1;
        }
        return Optional.empty();
    }

    void answered(DhtNode by, Bytes token, List<DhtNode> closer) {
        underWay--;
        answered.add(by);
        if (!token.isEmpty()) {
            tokens.put(by, token);
        }
        add(closer);
    }

    void failed(DhtNode node) {
        underWay--;
        failed.add(node);
    }

    boolean isOver() {
        return underWay == 0;
    }

    int answers() {
        return answered.size();
    }

    /** The closest that have given a token, by which they know that we have asked. */
    Map<DhtNode, Bytes> holders() {
        Map<DhtNode, Bytes> holders = new HashMap<>();
        List<DhtNode> closest = new ArrayList<>(known);
        closest.removeIf(node -> !tokens.containsKey(node));
        closest.stream().limit(DhtTable.BUCKET_NODES).forEach(node -> holders.put(node, tokens.get(node)));
        return holders;
    }
}

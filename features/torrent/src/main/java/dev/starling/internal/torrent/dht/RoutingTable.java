package dev.starling.internal.torrent.dht;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import java.util.ArrayList;
import java.util.List;

/** The routing table. It has a bucket of 8 nodes for each length of the prefix shared with the local id. */
final class RoutingTable {
    static final int BUCKET_NODES = 8;
    private static final long GOOD_NS = 15L * 60 * 1_000_000_000L;
    private static final int FAILURES_MAX = 2;

    /** A node with its liveness state. */
    static final class Entry {
        final DhtNode node;
        long heardNs;
        int failures;

        Entry(DhtNode node, long nowNs) {
            this.node = node;
            heardNs = nowNs;
        }
    }

    private Bytes own;
    private final List<List<Entry>> buckets = new ArrayList<>();

    RoutingTable(Bytes own) {
        this.own = own;
        for (int i = 0; i <= 8 * DhtNode.ID_BYTES; i++) {
            buckets.add(new ArrayList<>());
        }
    }

    /** Returns the local id. */
    Bytes own() {
        return own;
    }

    /** Changes the local id and redistributes the nodes. */
    void rename(Bytes id) {
        List<Entry> all = buckets.stream().flatMap(List::stream).toList();
        own = id;
        buckets.forEach(List::clear);
        for (Entry one : all) {
            List<Entry> bucket = buckets.get(DhtNode.commonPrefixBits(own, one.node.id()));
            if (bucket.size() < BUCKET_NODES && !one.node.id().equals(own)) {
                bucket.add(one);
            }
        }
    }

    /** Adds or refreshes a node that has responded. */
    void answered(DhtNode node, long nowNs) {
        if (node.id().equals(own)) {
            return;
        }
        List<Entry> bucket = buckets.get(DhtNode.commonPrefixBits(own, node.id()));
        for (Entry one : bucket) {
            if (one.node.equals(node)) {
                one.heardNs = nowNs;
                one.failures = 0;
                return;
            }
        }
        // A node changes its id when it restarts or learns its address. Its old entry would never fail, because the
        // address responds.
        buckets.forEach(others -> others.removeIf(one -> one.node.at().equals(node.at())));
        // A bucket holds one node per IP address, which limits Sybil attacks.
        if (bucket.stream().anyMatch(one -> isSame(one.node.at().ip(), node.at().ip()))) {
            return;
        }
        if (bucket.size() >= BUCKET_NODES) {
            bucket.removeIf(one -> one.failures > 0 || nowNs - one.heardNs > 2 * GOOD_NS);
        }
        if (bucket.size() >= BUCKET_NODES && isBound(node)) {
            // A node whose id matches its address (BEP 42) replaces one whose id does not.
            bucket.stream().filter(one -> !isBound(one.node)).findFirst().ifPresent(bucket::remove);
        }
        if (bucket.size() < BUCKET_NODES) {
            bucket.add(new Entry(node, nowNs));
        }
    }

    private static boolean isBound(DhtNode node) {
        return SecureNodeId.fits(node.id(), node.at().ip());
    }

    private static boolean isSame(IpAddress one, IpAddress other) {
        return one.equals(other) && !one.isLoopback();
    }

    /** Tests whether a node would be added. */
    boolean hasRoom(DhtNode node) {
        List<Entry> bucket = buckets.get(DhtNode.commonPrefixBits(own, node.id()));
        return !node.id().equals(own)
                && bucket.stream().noneMatch(one -> one.node.id().equals(node.id()))
                && (bucket.size() < BUCKET_NODES
                        || bucket.stream().anyMatch(one -> one.failures > 0 || (isBound(node) && !isBound(one.node))));
    }

    void failed(DhtNode node) {
        List<Entry> bucket = buckets.get(DhtNode.commonPrefixBits(own, node.id()));
        for (Entry one : List.copyOf(bucket)) {
            if (one.node.equals(node) && ++one.failures >= FAILURES_MAX) {
                bucket.remove(one);
            }
        }
    }

    /** Tests whether a node has responded from this address. */
    boolean isValidated(Bytes id, Endpoint at) {
        return id.length() == DhtNode.ID_BYTES
                && buckets.get(DhtNode.commonPrefixBits(own, id)).stream()
                        .anyMatch(
                                one -> one.node.at().equals(at) && one.node.id().equals(id));
    }

    List<DhtNode> nearest(Bytes target, int count) {
        return buckets.stream()
                .flatMap(List::stream)
                .filter(one -> one.failures == 0)
                .map(one -> one.node)
                .sorted(DhtNode.byDistanceTo(target))
                .limit(count)
                .toList();
    }

    /** Returns the questionable nodes, which have not responded recently or to the last query. */
    List<DhtNode> questionable(long nowNs) {
        return buckets.stream()
                .flatMap(List::stream)
                .filter(one -> one.failures > 0 || nowNs - one.heardNs > GOOD_NS)
                .map(one -> one.node)
                .toList();
    }

    int size() {
        return buckets.stream().mapToInt(List::size).sum();
    }
}

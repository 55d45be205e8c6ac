package dev.starling.bittorrent.dht;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import java.util.ArrayList;
import java.util.List;

/** The nodes that are known: 8 for each number of bits that their ids have in common with ours, so many near ones and some far away. */
final class DhtTable {
    static final int BUCKET_NODES = 8;
    private static final long GOOD_NS = 15L * 60 * 1_000_000_000L;
    private static final int FAILURES_MAX = 2;

    /** A node, and what it has done. */
    static final class Known {
        final DhtNode node;
        long heardNs;
        int failures;

        Known(DhtNode node, long nowNs) {
            this.node = node;
            heardNs = nowNs;
        }
    }

    private Bytes own;
    private final List<List<Known>> buckets = new ArrayList<>();

    DhtTable(Bytes own) {
        this.own = own;
        for (int i = 0; i <= 8 * DhtNode.ID_BYTES; i++) {
            buckets.add(new ArrayList<>());
        }
    }

    /** What we are called. */
    Bytes own() {
        return own;
    }

    /** We have another id from now on: the nodes stay, in other places. */
    void rename(Bytes id) {
        List<Known> all = buckets.stream().flatMap(List::stream).toList();
        own = id;
        buckets.forEach(List::clear);
        for (Known one : all) {
            List<Known> bucket = buckets.get(DhtNode.common(own, one.node.id()));
            if (bucket.size() < BUCKET_NODES && !one.node.id().equals(own)) {
                bucket.add(one);
            }
        }
    }

    /** Takes in one that has answered us. */
    void answered(DhtNode node, long nowNs) {
        if (node.id().equals(own)) {
            return;
        }
        List<Known> bucket = buckets.get(DhtNode.common(own, node.id()));
        for (Known one : bucket) {
            if (one.node.equals(node)) {
                one.heardNs = nowNs;
                one.failures = 0;
                return;
            }
        }
        // One place for each address, so that nobody fills it with ids of his own.
        if (bucket.stream().anyMatch(one -> isSame(one.node.at().ip(), node.at().ip()))) {
            return;
        }
        if (bucket.size() >= BUCKET_NODES) {
            bucket.removeIf(one -> one.failures > 0 || nowNs - one.heardNs > 2 * GOOD_NS);
        }
        if (bucket.size() >= BUCKET_NODES && isBound(node)) {
            // Who could choose his id makes room for who could not.
            bucket.stream().filter(one -> !isBound(one.node)).findFirst().ifPresent(bucket::remove);
        }
        if (bucket.size() < BUCKET_NODES) {
            bucket.add(new Known(node, nowNs));
        }
    }

    private static boolean isBound(DhtNode node) {
        return OwnId.fits(node.id(), node.at().ip());
    }

    private static boolean isSame(IpAddress one, IpAddress other) {
        return one.equals(other) && !one.isLoopback();
    }

    /** Whether this one would be taken in. */
    boolean hasRoom(DhtNode node) {
        List<Known> bucket = buckets.get(DhtNode.common(own, node.id()));
        return !node.id().equals(own)
                && bucket.stream().noneMatch(one -> one.node.id().equals(node.id()))
                && (bucket.size() < BUCKET_NODES
                        || bucket.stream().anyMatch(one -> one.failures > 0 || (isBound(node) && !isBound(one.node))));
    }

    void failed(DhtNode node) {
        List<Known> bucket = buckets.get(DhtNode.common(own, node.id()));
        for (Known one : List.copyOf(bucket)) {
            if (one.node.equals(node) && ++one.failures >= FAILURES_MAX) {
                bucket.remove(one);
            }
        }
    }

    /** Whether it has answered from this address. */
    boolean isProven(Bytes id, Endpoint at) {
        return id.length() == DhtNode.ID_BYTES
                && buckets.get(DhtNode.common(own, id)).stream()
                        .anyMatch(
                                one -> one.node.at().equals(at) && one.node.id().equals(id));
    }

    List<DhtNode> nearest(Bytes target, int count) {
        return buckets.stream()
                .flatMap(List::stream)
                .filter(one -> one.failures == 0)
                .map(one -> one.node)
                .sorted(DhtNode.near(target))
                .limit(count)
                .toList();
    }

    /** Those that have not been heard of lately. */
    List<DhtNode> doubtful(long nowNs) {
        return buckets.stream()
                .flatMap(List::stream)
                .filter(one -> nowNs - one.heardNs > GOOD_NS)
                .map(one -> one.node)
                .toList();
    }

    int size() {
        return buckets.stream().mapToInt(List::size).sum();
    }
}

package dev.starling.internal.junit.network;

import dev.starling.internal.libp2p.kad.wire.KadKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/** All nodes in the order of their DHT keys. It computes the routing table that a node would have after a long time in the network. */
final class Keyspace {
    static final int BUCKET_SIZE = 20;

    /**
     * The chance that an unreachable node is still in a table that has room for it. With 26 % of such nodes, 15 % of the entries are
     * stale, as RFM 19 measured in the buckets that are not full.
     */
    private static final double STALE_ENTRY_KEPT = 0.5;
    /** The chance that a live node is missing. RFM 19 found that 61 % of the nodes know all of their 20 closest peers. */
    private static final double LIVE_ENTRY_MISSING = 0.025;

    private final List<NetworkNode> sorted;

    Keyspace(List<NetworkNode> nodes) {
        sorted = new ArrayList<>(nodes);
        sorted.sort((one, other) ->
                Long.compareUnsigned(one.key().first(), other.key().first()));
    }

    /** Returns the nodes that are closest to a key, among all nodes. */
    List<NetworkNode> closest(KadKey key) {
        return closest(sorted, key);
    }

    static List<NetworkNode> closest(Collection<NetworkNode> nodes, KadKey key) {
        return nodes.stream()
                .sorted(Comparator.comparing(NetworkNode::key, key::compareDistance))
                .limit(BUCKET_SIZE)
                .toList();
    }

    /** The nodes that share a prefix with the owner form a range. Each further bit splits off one bucket. */
    List<NetworkNode> routingTable(NetworkNode owner, RandomGenerator random) {
        List<NetworkNode> table = new ArrayList<>();
        List<NetworkNode> range = sorted;
        for (long bit = Long.MIN_VALUE; bit != 0 && range.size() > 1; bit >>>= 1) {
            int split = firstWithBit(range, bit);
            List<NetworkNode> zeros = range.subList(0, split);
            List<NetworkNode> ones = range.subList(split, range.size());
            boolean ownerHasBit = (owner.key().first() & bit) != 0;
            fillBucket(ownerHasBit ? zeros : ones, random, table);
            range = ownerHasBit ? ones : zeros;
        }
        return table;
    }

    private static int firstWithBit(List<NetworkNode> range, long bit) {
        int from = 0;
        int to = range.size();
        while (from < to) {
            int middle = (from + to) >>> 1;
            if ((range.get(middle).key().first() & bit) == 0) {
                from = middle + 1;
            } else {
                to = middle;
            }
        }
        return from;
    }

    private static void fillBucket(List<NetworkNode> candidates, RandomGenerator random, List<NetworkNode> table) {
        Set<NetworkNode> considered = new LinkedHashSet<>();
        int end = table.size() + BUCKET_SIZE;
        while (table.size() < end && considered.size() < candidates.size()) {
            NetworkNode node = candidates.get(random.nextInt(candidates.size()));
            double chance = node.behaviour() == Behaviour.UNREACHABLE ? STALE_ENTRY_KEPT : 1 - LIVE_ENTRY_MISSING;
            if (considered.add(node) && random.nextDouble() < chance) {
                table.add(node);
            }
        }
    }
}

package dev.starling.internal.srp.cache;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The quotas for the foreign part of the cache. It tracks the usage of each cluster and sender, and selects the packet
 * to evict when the cache is full.
 *
 * <p>Each cluster and each sender has a quota, and anything beyond it is borrowed. Unused space may be borrowed freely,
 * because an indexed peer that serves a single cluster should use its whole cache. Once the cache is full, a cluster or
 * sender over its quota has its own packets evicted for its new ones, and the one furthest over its quota has its
 * packets evicted for those of others. If none is over its quota, a cluster displaces others only until it reaches one
 * sender's quota. Junk from one cluster therefore never displaces more than that, regardless of its timing and of the
 * number of senders.
 *
 * <p>A neighbour relays both ordinary messages and floods. A sender therefore loses the packets of large clusters
 * first. Packets of clusters that hold less than one sender's quota are spared, within the space that the sender has
 * borrowed and up to half a quota. "Oldest" below excludes the spared packets.
 */
final class CacheQuotas<P> {
    private final PacketFields<P> fields;
    private final long clusterQuota;
    private final long senderQuota;
    private final CacheList<P> all = new CacheList<>(CacheList.Slot.AGE);
    // These maps are never iterated.
    private final Map<Bytes, CacheList<P>> clusters = new HashMap<>();
    private final Map<IpAddress, CacheList<P>> senders = new HashMap<>();
    /**
     * The clusters that are over their quota; the next list holds such senders. Both together have fewer entries than
     * the sum of the two divisors, so they are searched linearly.
     */
    private final List<CacheList<P>> borrowingClusters = new ArrayList<>();

    private final List<CacheList<P>> borrowingSenders = new ArrayList<>();

    /**
     * Creates empty quotas.
     *
     * @param clusterQuota the quota of one cluster in bytes
     * @param senderQuota the quota of one sender in bytes
     */
    CacheQuotas(PacketFields<P> fields, long clusterQuota, long senderQuota) {
        this.fields = fields;
        this.clusterQuota = clusterQuota;
        this.senderQuota = senderQuota;
    }

    /** Returns the total charge of the foreign packets in bytes. */
    long charged() {
        return all.charged();
    }

    /** Returns the total charge of one cluster's foreign packets in bytes. */
    long chargedTo(Bytes clusterId) {
        CacheList<P> list = clusters.get(clusterId);
        return list == null ? 0 : list.charged();
    }

    /** Adds an entry that is younger than all others. */
    void add(CacheEntry<P> entry) {
        all.append(entry);
        CacheList<P> cluster =
                clusters.computeIfAbsent(fields.clusterId(entry.packet), id -> new CacheList<>(CacheList.Slot.CLUSTER));
        add(cluster, entry, clusterQuota, borrowingClusters);
        if (entry.sender != null) {
            CacheList<P> sender = senders.computeIfAbsent(entry.sender, ip -> new CacheList<>(CacheList.Slot.SENDER));
            add(sender, entry, senderQuota, borrowingSenders);
        }
    }

    private static <P> void add(CacheList<P> list, CacheEntry<P> entry, long share, List<CacheList<P>> borrowing) {
        boolean before = list.charged() > share;
        list.append(entry);
        if (!before && list.charged() > share) {
            borrowing.add(list);
        }
    }

    void remove(CacheEntry<P> entry) {
        all.remove(entry);
        CacheList<P> cluster = clusters.get(fields.clusterId(entry.packet));
        if (cluster != null && remove(cluster, entry, clusterQuota, borrowingClusters)) {
            clusters.remove(fields.clusterId(entry.packet));
        }
        CacheList<P> sender = entry.sender == null ? null : senders.get(entry.sender);
        if (sender != null && remove(sender, entry, senderQuota, borrowingSenders)) {
            senders.remove(entry.sender);
        }
    }

    /** Removes an entry from a list, and returns whether the list is now empty. */
    private static <P> boolean remove(
            CacheList<P> list, CacheEntry<P> entry, long share, List<CacheList<P>> borrowing) {
        boolean before = list.charged() > share;
        list.remove(entry);
        if (before && list.charged() <= share) {
            borrowing.remove(list);
        }
        return list.isEmpty();
    }

    /**
     * Returns the entry to evict for a new foreign packet. This is the oldest entry of the packet's sender or cluster
     * if that would exceed its quota. Otherwise it is the oldest entry of the one furthest over its quota, then that of
     * the packet's cluster if it holds more than it may displace, and finally the oldest of all.
     */
    @Nullable
    CacheEntry<P> victimFor(P newcomer, @Nullable IpAddress from, int charge) {
        CacheList<P> sender = from == null ? null : senders.get(from);
        if (sender != null && sender.charged() + charge > senderQuota) {
            return victimFrom(sender);
        }
        CacheList<P> cluster = clusters.get(fields.clusterId(newcomer));
        if (cluster != null && cluster.charged() + charge > clusterQuota) {
            return cluster.first();
        }
        CacheList<P> borrower = furthestOverQuota();
        if (borrower != null) {
            return victimFrom(borrower);
        }
        return cluster != null && cluster.charged() + charge > senderQuota ? cluster.first() : all.first();
    }

    /**
     * Returns the entry to evict for an own packet: the oldest of the cluster or sender furthest over its quota, or
     * else the oldest of all. Returns null if there are no foreign packets.
     */
    @Nullable
    CacheEntry<P> victim() {
        CacheList<P> borrower = furthestOverQuota();
        return borrower == null ? all.first() : victimFrom(borrower);
    }

    private @Nullable CacheEntry<P> victimFrom(CacheList<P> list) {
        // The sender's quota must still hold a complete message of the maximum size.
        long sparedMax = Math.min(senderQuota / 2, list.charged() - senderQuota);
        return list.firstNotSpared(entry -> chargedTo(fields.clusterId(entry.packet)) < senderQuota, sparedMax);
    }

    /** Returns the list of the cluster or sender that is furthest over its quota, or null if all are within theirs. */
    private @Nullable CacheList<P> furthestOverQuota() {
        CacheList<P> worst = null;
        double worstRatio = 0;
        for (CacheList<P> list : borrowingSenders) {
            double ratio = (double) list.charged() / senderQuota;
            if (ratio > worstRatio) {
                worst = list;
                worstRatio = ratio;
            }
        }
        for (CacheList<P> list : borrowingClusters) {
            double ratio = (double) list.charged() / clusterQuota;
            if (ratio > worstRatio) {
                worst = list;
                worstRatio = ratio;
            }
        }
        return worst;
    }

    void clear() {
        all.clear();
        clusters.clear();
        senders.clear();
        borrowingClusters.clear();
        borrowingSenders.clear();
    }
}

package dev.starling.srp.cache;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The foreign part of the cache: how much of it each cluster and sender takes, and which packet goes when it is full.
 *
 * <p>A cluster and a sender each have a guaranteed share at most: what they hold beyond it is borrowed. Room that nobody
 * else needs may be borrowed freely, since an indexed peer that serves a single cluster should use all of its cache; but
 * once the cache is full, one that is beyond its share pays for newcomers of its own, and the one furthest beyond it
 * pays for the newcomers of others. Where nobody is beyond its share, a cluster displaces others only until it holds as
 * much as one sender may. So the junk of one cluster never displaces more than that, whether it came before or after, and
 * from however many senders.
 *
 * <p>A neighbour hands over letters and floods alike. So a sender pays with packets of large clusters first: those of clusters that hold less than a sender
 * may are spared, in the room that it has borrowed and up to half a share. "Oldest" below means after these.
 */
final class CacheShares<P> {
    private final PacketFields<P> fields;
    private final long clusterShare;
    private final long senderShare;
    private final CacheList<P> all = new CacheList<>(CacheList.Slot.AGE);
    // Looked up, never iterated.
    private final Map<Bytes, CacheList<P>> clusters = new HashMap<>();
    private final Map<IpAddress, CacheList<P>> senders = new HashMap<>();
    /** Those beyond their share; fewer than the two divisors together, hence searched one by one. */
    private final List<CacheList<P>> borrowingClusters = new ArrayList<>();

    private final List<CacheList<P>> borrowingSenders = new ArrayList<>();

    /**
     * @param clusterShare the room guaranteed to one cluster at most, bytes
     * @param senderShare the room guaranteed to one sender at most, bytes
     */
    CacheShares(PacketFields<P> fields, long clusterShare, long senderShare) {
        this.fields = fields;
        this.clusterShare = clusterShare;
        this.senderShare = senderShare;
    }

    /** The room that foreign packets take, bytes. */
    long charged() {
        return all.charged();
    }

    /** The room that one cluster's foreign packets take, bytes. */
    long chargedTo(Bytes clusterId) {
        CacheList<P> list = clusters.get(clusterId);
        return list == null ? 0 : list.charged();
    }

    /** Adds an entry younger than all others. */
    void add(CacheEntry<P> entry) {
        all.append(entry);
        CacheList<P> cluster =
                clusters.computeIfAbsent(fields.clusterId(entry.packet), id -> new CacheList<>(CacheList.Slot.CLUSTER));
        add(cluster, entry, clusterShare, borrowingClusters);
        if (entry.sender != null) {
            CacheList<P> sender = senders.computeIfAbsent(entry.sender, ip -> new CacheList<>(CacheList.Slot.SENDER));
            add(sender, entry, senderShare, borrowingSenders);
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
        if (cluster != null && remove(cluster, entry, clusterShare, borrowingClusters)) {
            clusters.remove(fields.clusterId(entry.packet));
        }
        CacheList<P> sender = entry.sender == null ? null : senders.get(entry.sender);
        if (sender != null && remove(sender, entry, senderShare, borrowingSenders)) {
            senders.remove(entry.sender);
        }
    }

    /** Whether the list is empty now. */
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
     * The entry that gives way to a foreign packet: its sender's or cluster's own oldest if that is beyond its share with it, then
     * the one furthest beyond its share, then the cluster's own oldest if it holds more than newcomers may displace.
     */
    @Nullable
    CacheEntry<P> victimFor(P newcomer, @Nullable IpAddress from, int charge) {
        CacheList<P> sender = from == null ? null : senders.get(from);
        if (sender != null && sender.charged() + charge > senderShare) {
            return payment(sender);
        }
        CacheList<P> cluster = clusters.get(fields.clusterId(newcomer));
        if (cluster != null && cluster.charged() + charge > clusterShare) {
            return cluster.first();
        }
        CacheList<P> borrower = borrower();
        if (borrower != null) {
            return payment(borrower);
        }
        return cluster != null && cluster.charged() + charge > senderShare ? cluster.first() : all.first();
    }

    /** The entry that gives way to any packet: the oldest of the one furthest beyond its share, or else of all; null if none is left. */
    @Nullable
    CacheEntry<P> victim() {
        CacheList<P> borrower = borrower();
        return borrower == null ? all.first() : payment(borrower);
    }

    private @Nullable CacheEntry<P> payment(CacheList<P> payer) {
        // Within its share there has to be room for a whole message of the largest size.
        long sparedMax = Math.min(senderShare / 2, payer.charged() - senderShare);
        return payer.firstBut(entry -> chargedTo(fields.clusterId(entry.packet)) < senderShare, sparedMax);
    }

    /** The one furthest beyond its share; null when nobody is. */
    private @Nullable CacheList<P> borrower() {
        CacheList<P> worst = null;
        double worstRatio = 0;
        for (CacheList<P> list : borrowingSenders) {
            double ratio = (double) list.charged() / senderShare;
            if (ratio > worstRatio) {
                worst = list;
                worstRatio = ratio;
            }
        }
        for (CacheList<P> list : borrowingClusters) {
            double ratio = (double) list.charged() / clusterShare;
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

package dev.starling.internal.libp2p.kad;

import dev.starling.config.KadConfig;
import dev.starling.core.IpAddress;
import dev.starling.internal.libp2p.kad.wire.KadKey;
import dev.starling.libp2p.KadPeer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The Kademlia routing table. Peers are stored in buckets by the length of the prefix that their key shares with the
 * local key.
 *
 * <p>Only a peer that has responded is inserted. It stays as long as it responds, because long-lived peers tend to
 * remain online (Maymounkov and Mazières, 2.1). Diversity limits prevent the peers of one network from filling a bucket
 * or the table.
 */
final class RoutingTable {
    private final KadKey self;
    private final int closest;
    private final KadConfig.Table config;
    /**
     * Selects the addresses that are subject to the diversity limits. Private networks, for example, are exempt if all
     * peers are in them.
     */
    private final Predicate<IpAddress> counted;

    private final List<KBucket> buckets = new ArrayList<>();
    private final Map<IpAddress, Integer> networks = new HashMap<>();
    private int size;

    RoutingTable(KadKey self, KadConfig config, Predicate<IpAddress> counted) {
        this.self = self;
        this.closest = config.bucketSize();
        this.config = config.table();
        this.counted = counted;
    }

    int size() {
        return size;
    }

    private KBucket bucket(KadKey key) {
        int common = Math.min(self.commonBits(key), KadKey.BITS - 1);
        while (buckets.size() <= common) {
            buckets.add(new KBucket());
        }
        return buckets.get(common);
    }

    /**
     * Records that a peer has responded, and inserts it if its bucket has room.
     *
     * @param observedIp the peer's observed IP address, or empty if it is unknown
     * @return whether the peer was newly inserted
     */
    boolean onSeen(KadPeer peer, Optional<IpAddress> observedIp, long nowNs) {
        if (KadKey.ofPeer(peer).equals(self)) {
            return false;
        }
        KBucket bucket = bucket(KadKey.ofPeer(peer));
        int index = bucket.find(peer.id());
        if (index >= 0) {
            bucket.markSeen(index, nowNs);
            return false;
        }
        IpAddress network = network(observedIp);
        if (bucket.size() < closest) {
            return add(bucket, peer, network, nowNs);
        }
        int failing = bucket.firstFailing();
        if (failing >= 0) {
            remove(bucket, failing);
            return add(bucket, peer, network, nowNs);
        }
        bucket.addReplacement(peer, network, nowNs, config.replacementsMax());
        return false;
    }

    /** Updates a peer's addresses from the peer's own report. Reports by other nodes never change an existing entry. */
    void updateAddresses(KadPeer peer) {
        KBucket bucket = bucket(KadKey.ofPeer(peer));
        int index = bucket.find(peer.id());
        if (index >= 0) {
            bucket.updateAddresses(index, peer);
        }
    }

    /** Returns the peer's network prefix, or null if the diversity limits do not apply to it. */
    private @Nullable IpAddress network(Optional<IpAddress> observedIp) {
        return observedIp.filter(counted).map(IpAddress::prefix).orElse(null);
    }

    /** Returns whether the peer is not in the table yet and would be inserted if it responded. */
    boolean wouldAdmit(KadPeer peer, Optional<IpAddress> observedIp) {
        KBucket bucket = bucket(KadKey.ofPeer(peer));
        return (bucket.size() < closest || bucket.firstFailing() >= 0)
                && bucket.find(peer.id()) < 0
                && isWithinDiversityLimits(bucket, network(observedIp));
    }

    private boolean isWithinDiversityLimits(KBucket bucket, @Nullable IpAddress network) {
        return network == null
                || (bucket.countInNetwork(network) < config.bucketPeersPerNetwork()
                        && networks.getOrDefault(network, 0) < config.tablePeersPerNetwork());
    }

    private boolean add(KBucket bucket, KadPeer peer, @Nullable IpAddress network, long lastSeenNs) {
        if (!isWithinDiversityLimits(bucket, network)) {
            return false;
        }
        if (network != null) {
            networks.merge(network, 1, Integer::sum);
        }
        bucket.add(peer, network, lastSeenNs);
        size++;
        return true;
    }

    private void remove(KBucket bucket, int at) {
        IpAddress network = bucket.network(at);
        bucket.remove(at);
        size--;
        if (network != null) {
            networks.computeIfPresent(network, (same, count) -> count == 1 ? null : count - 1);
        }
    }

    /**
     * Records a failed request. If a replacement is available, it takes the peer's place. Otherwise the peer stays for
     * a few more failures, in case our own network is down, but it is left out of responses.
     *
     * @return whether the peer was evicted
     */
    boolean onFailure(KadPeer peer) {
        KBucket bucket = bucket(KadKey.ofPeer(peer));
        bucket.removeReplacement(peer);
        int index = bucket.find(peer.id());
        // A failure at addresses from another node does not show that the addresses in the table are stale.
        if (index < 0 || !peer.addresses().containsAll(bucket.peer(index).addresses())) {
            return false;
        }
        boolean evicted = bucket.countFailure(index) >= config.failuresMax();
        if (evicted) {
            remove(bucket, index);
        }
        boolean[] left = {evicted};
        bucket.promoteReplacement((next, network, lastSeenNs) -> {
            if (!left[0]) {
                remove(bucket, index);
                left[0] = true;
            }
            return add(bucket, next, network, lastSeenNs);
        });
        return left[0];
    }

    /** Removes a peer that is no longer a DHT server. */
    void remove(KadPeer peer) {
        KBucket bucket = bucket(KadKey.ofPeer(peer));
        bucket.removeReplacement(peer);
        int index = bucket.find(peer.id());
        if (index >= 0) {
            remove(bucket, index);
        }
    }

    /**
     * Returns the known peers closest to a key, nearest first. Peers whose last request failed are returned only if
     * there are no others.
     */
    List<KadPeer> closest(KadKey to, int count) {
        List<KadPeer> found = closest(to, count, false);
        return found.isEmpty() ? closest(to, count, true) : found;
    }

    /**
     * Collects the closest peers in order of distance. The key's own bucket comes first. All deeper buckets follow
     * together, because their peers differ from the key at the same bit, and then the shallower buckets one by one.
     */
    private List<KadPeer> closest(KadKey to, int count, boolean includeFailing) {
        List<KadPeer> found = new ArrayList<>(count);
        int common = Math.min(self.commonBits(to), KadKey.BITS - 1);
        if (common < buckets.size()) {
            collect(buckets.subList(common, common + 1), to, count, includeFailing, found);
            collect(buckets.subList(common + 1, buckets.size()), to, count, includeFailing, found);
        }
        for (int i = Math.min(common, buckets.size()) - 1; i >= 0 && found.size() < count; i--) {
            collect(buckets.subList(i, i + 1), to, count, includeFailing, found);
        }
        return found;
    }

    /**
     * Appends the nearest peers of the given buckets. It uses insertion sort, because there are few peers and a
     * comparator would dereference three objects per comparison.
     */
    private static void collect(List<KBucket> from, KadKey to, int count, boolean includeFailing, List<KadPeer> into) {
        int wanted = count - into.size();
        if (wanted <= 0) {
            return;
        }
        KadPeer[] nearest = new KadPeer[wanted];
        long[] distances = new long[wanted];
        int found = 0;
        for (KBucket bucket : from) {
            for (int i = 0; i < bucket.size(); i++) {
                if (!includeFailing && bucket.isFailing(i)) {
                    continue;
                }
                long distance = to.first() ^ bucket.keyPrefix(i);
                int at = found;
                while (at > 0 && isNearer(to, distance, bucket.peer(i), distances[at - 1], nearest[at - 1])) {
                    at--;
                }
                if (at < wanted) {
                    found = Math.min(found + 1, wanted);
                    System.arraycopy(nearest, at, nearest, at + 1, found - at - 1);
                    System.arraycopy(distances, at, distances, at + 1, found - at - 1);
                    nearest[at] = bucket.peer(i);
                    distances[at] = distance;
                }
            }
        }
        into.addAll(Arrays.asList(nearest).subList(0, found));
    }

    private static boolean isNearer(KadKey to, long distance, KadPeer peer, long otherDistance, KadPeer other) {
        int order = Long.compareUnsigned(distance, otherDistance);
        return order == 0 ? to.compareDistance(KadKey.ofPeer(peer), KadKey.ofPeer(other)) < 0 : order < 0;
    }

    /** Returns all peers, farthest bucket first. */
    List<KadPeer> peers() {
        return notSeenSince(Long.MAX_VALUE);
    }

    /** Returns a random peer from a bucket, or empty if the bucket is empty. */
    Optional<KadPeer> randomPeer(int bucket, RandomGenerator random) {
        KBucket from = buckets.get(bucket);
        return from.size() == 0 ? Optional.empty() : Optional.of(from.peer(random.nextInt(from.size())));
    }

    /** Returns the peers that have not responded since the given time, farthest bucket first. */
    List<KadPeer> notSeenSince(long sinceNs) {
        List<KadPeer> silent = new ArrayList<>();
        for (KBucket bucket : buckets) {
            for (int i = 0; i < bucket.size(); i++) {
                if (bucket.lastSeenNs(i) <= sinceNs) {
                    silent.add(bucket.peer(i));
                }
            }
        }
        return silent;
    }

    /** Returns the non-empty buckets without a lookup since the given time, and marks them as refreshed. */
    List<Integer> takeStaleBuckets(long sinceNs, long nowNs) {
        List<Integer> stale = new ArrayList<>();
        for (int i = 0; i < buckets.size(); i++) {
            KBucket bucket = buckets.get(i);
            if (bucket.size() > 0 && bucket.refreshedNs <= sinceNs) {
                bucket.refreshedNs = nowNs;
                stale.add(i);
            }
        }
        return stale;
    }

    /**
     * Handles the result of a self-lookup, nearest first. The buckets deeper than that of the farthest result count as
     * refreshed, because the lookup has met all their peers.
     */
    void onSelfLookup(List<KadPeer> found, long nowNs) {
        if (found.size() >= closest) {
            int whole = self.commonBits(KadKey.ofPeer(found.getLast())) + 1;
            for (int i = whole; i < buckets.size(); i++) {
                buckets.get(i).refreshedNs = nowNs;
            }
        }
    }

    /** Marks the bucket of a key as refreshed by a lookup. */
    void markRefreshed(KadKey key, long nowNs) {
        int common = self.commonBits(key);
        if (common < buckets.size()) {
            buckets.get(common).refreshedNs = nowNs;
        }
    }
}

package dev.starling.kad;

import dev.starling.core.IpAddress;
import dev.starling.kad.wire.KadKey;
import dev.starling.kad.wire.KadPeer;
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
 * The peers that a member knows, in buckets by how many leading bits of their keys are its own. Only who has answered comes in; who does
 * is kept for as long as he answers, since who has been there for long will be (Maymounkov and Mazières, 2.1). Peers of one network can
 * fill neither a bucket nor the table.
 */
final class RoutingTable {
    private final KadKey self;
    private final int closest;
    private final KadConfig.Table config;
    /** Networks whose peers are counted; such as private ones are not where everybody is in them. */
    private final Predicate<IpAddress> counted;

    private final List<Bucket> buckets = new ArrayList<>();
    private final Map<IpAddress, Integer> networks = new HashMap<>();
    private int size;

    RoutingTable(KadKey self, KadConfig config, Predicate<IpAddress> counted) {
        this.self = self;
        this.closest = config.closest();
        this.config = config.table();
        this.counted = counted;
    }

    int size() {
        return size;
    }

    /** How many buckets there are up to the deepest one that has known a peer. */
    int depth() {
        return buckets.size();
    }

    private Bucket bucket(KadKey key) {
        int common = Math.min(self.commonBits(key), KadKey.BITS - 1);
        while (buckets.size() <= common) {
            buckets.add(new Bucket());
        }
        return buckets.get(common);
    }

    /**
     * A peer has answered, or says that it serves on a connection that is there.
     *
     * @param seenAt where it is; empty where nobody knows
     * @return whether it is in the table now and was not before
     */
    boolean heard(KadPeer peer, Optional<IpAddress> seenAt, long nowNs) {
        if (peer.key().equals(self)) {
            return false;
        }
        Bucket bucket = bucket(peer.key());
        int known = bucket.find(peer.id());
        if (known >= 0) {
            bucket.heard(known, nowNs);
            return false;
        }
        IpAddress network = network(seenAt);
        if (bucket.size() < closest) {
            return add(bucket, peer, network, nowNs);
        }
        int doubtful = bucket.doubtful();
        if (doubtful >= 0) {
            remove(bucket, doubtful);
            return add(bucket, peer, network, nowNs);
        }
        bucket.waits(peer, network, nowNs, config.spares());
        return false;
    }

    /** A peer says itself where it is. What others say of one who is known changes nothing. */
    void moved(KadPeer peer) {
        Bucket bucket = bucket(peer.key());
        int known = bucket.find(peer.id());
        if (known >= 0) {
            bucket.moved(known, peer);
        }
    }

    /** The network of a peer, where it is counted. */
    private @Nullable IpAddress network(Optional<IpAddress> seenAt) {
        return seenAt.filter(counted).map(IpAddress::prefix).orElse(null);
    }

    /** Whether a peer that is not known yet would come in if it answered. */
    boolean hasPlaceFor(KadPeer peer, Optional<IpAddress> seenAt) {
        Bucket bucket = bucket(peer.key());
        return (bucket.size() < closest || bucket.doubtful() >= 0)
                && bucket.find(peer.id()) < 0
                && isNotTooMany(bucket, network(seenAt));
    }

    private boolean isNotTooMany(Bucket bucket, @Nullable IpAddress network) {
        return network == null
                || (bucket.in(network) < config.networkInBucket()
                        && networks.getOrDefault(network, 0) < config.networkInAll());
    }

    private boolean add(Bucket bucket, KadPeer peer, @Nullable IpAddress network, long heardNs) {
        if (!isNotTooMany(bucket, network)) {
            return false;
        }
        if (network != null) {
            networks.merge(network, 1, Integer::sum);
        }
        bucket.add(peer, network, heardNs);
        size++;
        return true;
    }

    private void remove(Bucket bucket, int at) {
        IpAddress network = bucket.network(at);
        bucket.remove(at);
        size--;
        if (network != null) {
            networks.computeIfPresent(network, (same, count) -> count == 1 ? null : count - 1);
        }
    }

    /**
     * A peer has not answered. Where another waits for its place that one has it now; otherwise the peer stays for a while, in case it is
     * us whom nobody answers, but others are not told of it.
     *
     * @return whether it has left the table
     */
    boolean failed(KadPeer peer) {
        Bucket bucket = bucket(peer.key());
        bucket.waitsNoMore(peer);
        int known = bucket.find(peer.id());
        // Who was looked for where somebody else has sent us may well be where we know it.
        if (known < 0 || !peer.addresses().containsAll(bucket.peer(known).addresses())) {
            return false;
        }
        boolean gone = bucket.failed(known) >= config.failures();
        if (gone) {
            remove(bucket, known);
        }
        boolean[] left = {gone};
        bucket.fill((next, network, heardNs) -> {
            if (!left[0]) {
                remove(bucket, known);
                left[0] = true;
            }
            return add(bucket, next, network, heardNs);
        });
        return left[0];
    }

    /** A peer serves no longer. */
    void remove(KadPeer peer) {
        Bucket bucket = bucket(peer.key());
        bucket.waitsNoMore(peer);
        int known = bucket.find(peer.id());
        if (known >= 0) {
            remove(bucket, known);
        }
    }

    /**
     * The known peers that are closest to a key, nearest first: those that have answered when last asked, or where there is none of
     * these, any.
     */
    List<KadPeer> closest(KadKey to, int count) {
        List<KadPeer> found = closest(to, count, false);
        return found.isEmpty() ? closest(to, count, true) : found;
    }

    /**
     * Whoever shares the key's own bucket with it is closest; then come all deeper buckets, whose peers differ from the key at the same
     * bit, and then the shallower ones, one by one.
     */
    private List<KadPeer> closest(KadKey to, int count, boolean doubtful) {
        List<KadPeer> found = new ArrayList<>(count);
        int common = Math.min(self.commonBits(to), KadKey.BITS - 1);
        if (common < buckets.size()) {
            collect(buckets.subList(common, common + 1), to, count, doubtful, found);
            collect(buckets.subList(common + 1, buckets.size()), to, count, doubtful, found);
        }
        for (int i = Math.min(common, buckets.size()) - 1; i >= 0 && found.size() < count; i--) {
            collect(buckets.subList(i, i + 1), to, count, doubtful, found);
        }
        return found;
    }

    /** Sorted as they come in: they are few, and a comparator would go to three objects for each comparison. */
    private static void collect(List<Bucket> from, KadKey to, int count, boolean doubtful, List<KadPeer> into) {
        int wanted = count - into.size();
        if (wanted <= 0) {
            return;
        }
        KadPeer[] nearest = new KadPeer[wanted];
        long[] distances = new long[wanted];
        int found = 0;
        for (Bucket bucket : from) {
            for (int i = 0; i < bucket.size(); i++) {
                if (!doubtful && bucket.isDoubtful(i)) {
                    continue;
                }
                long distance = to.first() ^ bucket.place(i);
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
        return order == 0 ? to.compareDistance(peer.key(), other.key()) < 0 : order < 0;
    }

    /** Everybody, the farthest first. */
    List<KadPeer> peers() {
        return silent(Long.MAX_VALUE);
    }

    /** Anybody in a bucket. */
    Optional<KadPeer> somebody(int bucket, RandomGenerator random) {
        Bucket from = buckets.get(bucket);
        return from.size() == 0 ? Optional.empty() : Optional.of(from.peer(random.nextInt(from.size())));
    }

    /** Those who have not been heard since then, the farthest first. */
    List<KadPeer> silent(long sinceNs) {
        List<KadPeer> silent = new ArrayList<>();
        for (Bucket bucket : buckets) {
            for (int i = 0; i < bucket.size(); i++) {
                if (bucket.heardNs(i) <= sinceNs) {
                    silent.add(bucket.peer(i));
                }
            }
        }
        return silent;
    }

    /** Buckets with peers in which nobody has been looked for since then; they count as looked at now. */
    List<Integer> stale(long sinceNs, long nowNs) {
        List<Integer> stale = new ArrayList<>();
        for (int i = 0; i < buckets.size(); i++) {
            Bucket bucket = buckets.get(i);
            if (bucket.size() > 0 && bucket.lookedAtNs <= sinceNs) {
                bucket.lookedAtNs = nowNs;
                stale.add(i);
            }
        }
        return stale;
    }

    /**
     * A search for ourselves has found these, nearest first, and nobody else is as near: deeper buckets than that of the farthest hold
     * nobody whom it has not met.
     */
    void lookedAround(List<KadPeer> found, long nowNs) {
        if (found.size() >= closest) {
            int whole = self.commonBits(found.getLast().key()) + 1;
            for (int i = whole; i < buckets.size(); i++) {
                buckets.get(i).lookedAtNs = nowNs;
            }
        }
    }

    /** Somebody is looked for near this key. */
    void lookedAt(KadKey key, long nowNs) {
        int common = self.commonBits(key);
        if (common < buckets.size()) {
            buckets.get(common).lookedAtNs = nowNs;
        }
    }
}

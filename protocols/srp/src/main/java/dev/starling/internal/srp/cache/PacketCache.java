package dev.starling.internal.srp.cache;

import static dev.starling.internal.core.util.Nanos.MS;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import dev.starling.internal.core.collections.ExpiryHeap;
import dev.starling.internal.srp.sketch.DifferenceEstimator;
import dev.starling.internal.srp.sketch.IbltSketch;
import dev.starling.internal.srp.sketch.PackedIdList;
import dev.starling.internal.srp.summary.CacheSummary;
import dev.starling.internal.srp.summary.SummaryTrie;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The cache of PUBLISH packets that a peer stores for itself and for others (docs/protocol/srp.md §8). The caller must
 * have verified each packet's id.
 *
 * <p>The cache is bounded by the encoded size of its packets; very small packets are charged a minimum for their
 * overhead. When it is full, foreign packets are evicted before those of joined groups, oldest first, and no cluster or
 * sender displaces more than its quota (see {@link CacheQuotas}). A foreign packet never displaces an own packet.
 *
 * <p>A packet lives for its ttl, or for twelve hours without one. Outside joined groups it lives at most six hours,
 * unless its ttl exceeds twelve. A random amount of up to a quarter is subtracted, so that copies inserted at the same
 * time do not all expire at once (§4). A packet that is passed on carries only its remaining ttl (see
 * {@link PacketLifetime}).
 *
 * <p>Local publications are evicted last, up to a quarter of the capacity. Otherwise a peer that publishes while it
 * downloads a long history would lose its message before any other peer has it.
 *
 * @param <P> the packet type
 */
public final class PacketCache<P> {
    /** The minimum charge of a packet in bytes, which is about the overhead of its objects. */
    public static final int CHARGE_MIN = 512;

    /** The divisor of the capacity that limits the local publications that are evicted last. */
    private static final int PUBLISHED_SHARE = 4;

    private static final Outcome DUPLICATE = new Outcome.Duplicate();
    private static final Outcome INSERTED = new Outcome.Inserted(List.of());

    /** The result of an insertion. */
    public sealed interface Outcome {
        /**
         * The packet was inserted.
         *
         * @param evicted the ids of the packets that were evicted for it
         */
        record Inserted(List<Bytes> evicted) implements Outcome {}

        /** The packet was already cached, and nothing changed. */
        record Duplicate() implements Outcome {}

        /** The packet was refused, and nothing changed. */
        record Refused(Refusal reason) implements Outcome {}
    }

    /** The reason why a packet is refused. */
    public enum Refusal {
        /** Only PUBLISH packets are cached. */
        NOT_PUBLISH,
        /** The packet id does not have 32 bytes. */
        BAD_ID,
        /** The packet is larger than the whole cache. */
        TOO_LARGE,
        /** The packet is foreign, and packets of joined groups fill the cache. */
        NO_ROOM
    }

    /**
     * The capacity and quotas of a cache.
     *
     * @param bytes the capacity in bytes of encoded packets
     * @param foreignClusterShare a divisor n: a cluster that is not joined may hold 1/n of a full cache
     * @param senderShare the corresponding divisor for one sender of foreign packets
     * @param fragments the maximum number of fragments per message
     * @param messageBytes the size of the largest message, including all its packets
     */
    public record Limits(long bytes, int foreignClusterShare, int senderShare, int fragments, long messageBytes) {}

    private final PacketFields<P> fields;
    private final long capacity;
    private final Map<Bytes, CacheEntry<P>> byId = new LinkedHashMap<>();
    private final CacheList<P> own = new CacheList<>(CacheList.Slot.AGE);
    /** The most recent local publications. */
    private final CacheList<P> published = new CacheList<>(CacheList.Slot.AGE);

    private final CacheQuotas<P> foreign;
    private final ExpiryHeap<CacheEntry<P>> expiry = new ExpiryHeap<>();
    private final SummaryTrie ids = new SummaryTrie();
    private final DifferenceEstimator tally = new DifferenceEstimator();
    private final PackedIdList idList = new PackedIdList();
    private final SuccessorIndex<P> successorIndex;
    private long bytes;
    private long inserted;

    /** Creates an empty cache. */
    public PacketCache(PacketFields<P> fields, Limits limits) {
        this.fields = fields;
        capacity = limits.bytes();
        long clusterShare = capacity / limits.foreignClusterShare();
        foreign = new CacheQuotas<>(fields, clusterShare, senderShare(limits, clusterShare));
        successorIndex = new SuccessorIndex<>(fields, limits.fragments());
    }

    /**
     * Returns the quota of one sender. If a cluster's quota can hold a message of the maximum size, so can a sender's.
     */
    private static long senderShare(Limits limits, long clusterShare) {
        long share = limits.bytes() / limits.senderShare();
        return limits.messageBytes() <= clusterShare ? Math.max(share, limits.messageBytes()) : share;
    }

    /**
     * Inserts a packet if it is new, evicting others as necessary.
     *
     * @param ownCluster whether the packet belongs to a joined group
     * @param sender the address that sent it, or null for a local publication or a restored packet
     * @param random the source of the expiry jitter
     */
    public Outcome insert(
            P packet, long nowNs, boolean ownCluster, @Nullable IpAddress sender, RandomGenerator random) {
        if (byId.containsKey(fields.packetId(packet))) {
            return DUPLICATE;
        }
        int size = fields.bytes(packet);
        int charge = Math.max(CHARGE_MIN, size);
        Refusal refusal = refusal(packet, charge, ownCluster);
        if (refusal != null) {
            return new Outcome.Refused(refusal);
        }
        IpAddress from = sender == null || sender.v4() ? sender : sender.prefix();
        List<Bytes> evicted = evictFor(packet, charge, ownCluster, from);
        long expiresNs = nowNs + lifetimeNs(fields.ttlMs(packet), ownCluster, random);
        add(new CacheEntry<>(packet, size, charge, inserted++, nowNs, expiresNs, ownCluster, from));
        return evicted.isEmpty() ? INSERTED : new Outcome.Inserted(evicted);
    }

    private @Nullable Refusal refusal(P packet, int charge, boolean ownCluster) {
        if (!fields.isPublish(packet)) {
            return Refusal.NOT_PUBLISH;
        }
        if (fields.packetId(packet).length() != SummaryTrie.ID_BYTES) {
            return Refusal.BAD_ID;
        }
        if (charge > capacity) {
            return Refusal.TOO_LARGE;
        }
        return !ownCluster && ownCharged() + charge > capacity ? Refusal.NO_ROOM : null;
    }

    private long ownCharged() {
        return own.charged() + published.charged();
    }

    private List<Bytes> evictFor(P packet, int charge, boolean ownCluster, @Nullable IpAddress from) {
        if (ownCharged() + foreign.charged() + charge <= capacity) {
            return List.of();
        }
        List<Bytes> evicted = new ArrayList<>();
        while (ownCharged() + foreign.charged() + charge > capacity) {
            CacheEntry<P> victim = ownCluster ? foreign.victim() : foreign.victimFor(packet, from, charge);
            victim = victim == null ? own.first() : victim;
            victim = victim == null ? published.first() : victim;
            if (victim == null) {
                throw new IllegalStateException("the cache is full but has no packet to evict");
            }
            drop(victim);
            evicted.add(fields.packetId(victim.packet));
        }
        return evicted;
    }

    /** Returns a lifetime that ends at a random point within the last quarter of the full one. */
    private static long lifetimeNs(long ttlMs, boolean ownCluster, RandomGenerator random) {
        long full = fullNs(ttlMs, ownCluster);
        return full - random.nextLong(full / 4 + 1);
    }

    private static long fullNs(long ttlMs, boolean ownCluster) {
        long full = PacketLifetime.ns(ttlMs);
        return ownCluster || PacketLifetime.beyondUsualNs(ttlMs) > 0
                ? full
                : Math.min(full, PacketLifetime.FOREIGN_MAX_MS * MS);
    }

    private void add(CacheEntry<P> entry) {
        byId.put(fields.packetId(entry.packet), entry);
        account(entry);
        expiry.add(entry);
        ids.add(fields.packetId(entry.packet));
        tally.add(fields.packetId(entry.packet));
        idList.add(fields.packetId(entry.packet), entry.order());
        successorIndex.add(entry);
        bytes += entry.size;
    }

    private void account(CacheEntry<P> entry) {
        if (entry.published) {
            published.append(entry);
        } else if (entry.own) {
            own.append(entry);
        } else {
            foreign.add(entry);
        }
    }

    private void drop(CacheEntry<P> entry) {
        byId.remove(fields.packetId(entry.packet));
        if (entry.published) {
            published.remove(entry);
        } else if (entry.own) {
            own.remove(entry);
        } else {
            foreign.remove(entry);
        }
        expiry.remove(entry);
        ids.remove(fields.packetId(entry.packet));
        tally.remove(fields.packetId(entry.packet));
        idList.remove(entry.order());
        successorIndex.remove(entry);
        bytes -= entry.size;
    }

    /** Removes and returns a packet, for example a fragment that proved invalid. Returns null if it is not cached. */
    @Nullable
    public P remove(Bytes packetId) {
        CacheEntry<P> entry = byId.get(packetId);
        if (entry == null) {
            return null;
        }
        drop(entry);
        return entry.packet;
    }

    /** Marks a cached packet that this peer has just published, so that it is evicted after all others. */
    public void markPublished(Bytes packetId) {
        CacheEntry<P> entry = byId.get(packetId);
        if (entry == null || !entry.own || entry.published) {
            return;
        }
        own.remove(entry);
        entry.published = true;
        published.append(entry);
        while (published.charged() > capacity / PUBLISHED_SHARE) {
            CacheEntry<P> oldest = published.first();
            if (oldest == null) {
                return;
            }
            published.remove(oldest);
            oldest.published = false;
            own.append(oldest);
        }
    }

    /**
     * Returns a packet for sending to other peers, with its remaining ttl. Returns null if it is not cached or has
     * expired.
     */
    @Nullable
    public P forSending(Bytes packetId, long nowNs) {
        CacheEntry<P> entry = byId.get(packetId);
        return entry == null ? null : withRemainingTtl(entry, nowNs);
    }

    private @Nullable P withRemainingTtl(CacheEntry<P> entry, long nowNs) {
        return fields.withRemainingTtl(
                entry.packet, PacketLifetime.aged(fields.ttlMs(entry.packet), nowNs - entry.insertedNs));
    }

    /** Returns a packet's insertion number, which is lower for older packets, or −1 if it is not cached. */
    public long insertionOrder(Bytes packetId) {
        CacheEntry<P> entry = byId.get(packetId);
        return entry == null ? -1 : entry.order();
    }

    @Nullable
    public P get(Bytes packetId) {
        CacheEntry<P> entry = byId.get(packetId);
        return entry == null ? null : entry.packet;
    }

    public boolean contains(Bytes packetId) {
        return byId.containsKey(packetId);
    }

    /**
     * Returns the packets that name this one as their predecessor: messages and heads first, then fragments by index,
     * and the oldest first among equals. The result is bounded (see {@link SuccessorIndex}).
     */
    public List<P> successors(Bytes previousId) {
        return successorIndex.of(previousId);
    }

    /** Returns at most four packets that claim to be fragment {@code index} (1…) of a head, oldest first. */
    public List<P> fragments(Bytes headId, int index) {
        return successorIndex.of(headId, index);
    }

    /** Reclassifies the packets of a newly joined group as own, which extends their lifetime and eviction priority. */
    public void markOwn(Bytes clusterId, Bytes subclusterId) {
        reclassify(clusterId, subclusterId, true);
    }

    /** Reclassifies the packets of a group that was left as foreign. */
    public void markForeign(Bytes clusterId, Bytes subclusterId) {
        reclassify(clusterId, subclusterId, false);
    }

    /**
     * Reclassifies the matching packets as foreign, except recent local publications.
     *
     * @param sparedBytes the amount of the youngest matching packets that remains own
     */
    public void markForeign(Predicate<P> which, long sparedBytes) {
        Predicate<CacheEntry<P>> meant = entry -> entry.own && !entry.published && which.test(entry.packet);
        long younger = 0;
        for (CacheEntry<P> last : byId.values().stream().filter(meant).toList().reversed()) {
            younger += last.charge;
            if (younger > sparedBytes) {
                reclassify(meant.and(entry -> entry.order() <= last.order()), false);
                return;
            }
        }
    }

    private void reclassify(Bytes clusterId, Bytes subclusterId, boolean toOwn) {
        reclassify(
                entry -> fields.clusterId(entry.packet).equals(clusterId)
                        && fields.subclusterId(entry.packet).equals(subclusterId),
                toOwn);
    }

    /** Rebuilds all lists in insertion order, which is acceptable because reclassification is rare. */
    private void reclassify(Predicate<CacheEntry<P>> which, boolean toOwn) {
        own.clear();
        published.clear();
        foreign.clear();
        for (CacheEntry<P> entry : byId.values()) {
            if (entry.own != toOwn && which.test(entry)) {
                long before = fullNs(fields.ttlMs(entry.packet), entry.own);
                double part = (double) (entry.expiresNs() - entry.insertedNs) / before;
                entry.own = toOwn;
                entry.published = false;
                expiry.move(entry, entry.insertedNs + (long) (part * fullNs(fields.ttlMs(entry.packet), toOwn)));
            }
            account(entry);
        }
    }

    /**
     * Removes at most {@code max} packets that have expired in this cache, earliest first.
     *
     * @return the packets with the ttl that remains for other peers, at least one millisecond
     */
    public List<P> expire(long nowNs, int max) {
        List<P> expired = new ArrayList<>();
        while (expired.size() < max && expiry.nextNs() <= nowNs) {
            CacheEntry<P> entry = expiry.first();
            if (entry == null) {
                break;
            }
            drop(entry);
            P left = withRemainingTtl(entry, nowNs);
            expired.add(left == null ? fields.withTtlMs(entry.packet, 1) : left);
        }
        return expired;
    }

    /** Returns the time at which the next packet expires, or {@link dev.starling.core.Env#NEVER}. */
    public long nextExpiryNs() {
        return expiry.nextNs();
    }

    /** Returns the summary of the packets under an id prefix (§8). */
    public CacheSummary summary(String prefix) {
        return ids.summary(prefix);
    }

    /** Returns at most {@code max} ids under a prefix, in ascending order. */
    public List<Bytes> idsWithPrefix(String prefix, int max) {
        return ids.idsWithPrefix(prefix, max);
    }

    /** Returns an unmodifiable view of all ids, oldest first. */
    public Collection<Bytes> ids() {
        return Collections.unmodifiableCollection(byId.keySet());
    }

    /** Returns the ids of the locally published and the restored packets. */
    public List<Bytes> ownAndRestored() {
        List<Bytes> found = new ArrayList<>();
        byId.forEach((id, entry) -> {
            if (entry.sender == null) {
                found.add(id);
            }
        });
        return found;
    }

    /** Returns a sketch for finding the ids that differ from another cache. It is valid until this cache changes. */
    public IbltSketch sketch(long salt) {
        return new IbltSketch(idList, salt);
    }

    /** Returns the estimator for the number of ids that differ from another cache. */
    public DifferenceEstimator tally() {
        return tally;
    }

    /** Records that the message that begins with a cached packet was delivered, or refused as a replay. */
    public void markProcessed(Bytes packetId) {
        CacheEntry<P> entry = byId.get(packetId);
        if (entry != null) {
            entry.processed = true;
        }
    }

    /** Returns whether a cached packet was {@linkplain #markProcessed processed}. */
    public boolean isProcessed(Bytes packetId) {
        CacheEntry<P> entry = byId.get(packetId);
        return entry != null && entry.processed;
    }

    /** Returns whether a cached packet came from another peer in this run. */
    public boolean wasReceived(Bytes packetId) {
        CacheEntry<P> entry = byId.get(packetId);
        return entry != null && entry.sender != null;
    }

    /** Records that a cached packet arrived by multicast. */
    public void markSpreading(Bytes packetId) {
        CacheEntry<P> entry = byId.get(packetId);
        if (entry != null) {
            entry.spreading = true;
        }
    }

    /** Returns the time since a packet arrived by multicast, or {@link Long#MAX_VALUE} for any other packet. */
    public long spreadingForNs(Bytes packetId, long nowNs) {
        CacheEntry<P> entry = byId.get(packetId);
        return entry == null || !entry.spreading ? Long.MAX_VALUE : nowNs - entry.insertedNs;
    }

    /** Returns the hash of the root summary, which pings carry. */
    public Bytes hash() {
        return ids.hash();
    }

    /** Returns the number of cached packets. */
    public int packets() {
        return byId.size();
    }

    /** Returns the encoded size of the cached packets in bytes. */
    public long bytes() {
        return bytes;
    }

    /** Returns the total charge of the foreign packets of a cluster in bytes. */
    public long foreignBytes(Bytes clusterId) {
        return foreign.chargedTo(clusterId);
    }
}

package dev.starling.srp.cache;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import dev.starling.srp.sketch.IdRow;
import dev.starling.srp.sketch.Sketch;
import dev.starling.srp.sketch.Tally;
import dev.starling.srp.summary.CacheSummary;
import dev.starling.srp.summary.SummaryTrie;
import dev.starling.tables.ExpiryHeap;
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
 * The packets that a peer keeps for others and for itself (docs/protocol/srp.md §8). The caller has verified the packet's id.
 *
 * <p>Bounded by the real size of the encoded packets; only very small ones are charged more, for what keeping them costs.
 * When there is no room the foreign packets go first and those of own groups last, the oldest first among equals, and
 * no cluster or sender displaces others by more than a share: see {@link CacheShares}. A foreign packet never displaces an own one.
 *
 * <p>A packet lives for its ttl, without one twelve hours, at most six outside of own groups unless it is longer than twelve, less a random part of up to a
 * quarter: copies that were inserted everywhere in the same second do not all expire in the same second (§19). What is
 * handed on has only what is left of the ttl: see {@link Lifetime}.
 *
 * <p>Own publications are kept longest, up to a quarter of the room: a peer that publishes into a long history would
 * otherwise lose its message to that history before anybody else has it.
 *
 * @param <P> packets
 */
public final class PacketCache<P> {
    /** What a packet takes of the room at least, bytes: about what its objects take beside the payload. */
    public static final int CHARGE_MIN = 512;

    /** Own publications that go last take this part of the room at most. */
    private static final int PUBLISHED_SHARE = 4;

    private static final long MS = 1_000_000L;
    private static final Outcome DUPLICATE = new Outcome.Duplicate();
    private static final Outcome INSERTED = new Outcome.Inserted(List.of());

    /** What became of a packet that was to be inserted. */
    public sealed interface Outcome {
        /**
         * It is in the cache now.
         *
         * @param evicted the ids of the packets that had to go for it
         */
        record Inserted(List<Bytes> evicted) implements Outcome {}

        /** It was in the cache already; nothing changed. */
        record Duplicate() implements Outcome {}

        /** It is not taken; nothing changed. */
        record Refused(Refusal reason) implements Outcome {}
    }

    /** Why a packet is not taken. */
    public enum Refusal {
        /** Only PUBLISH packets are cached. */
        NOT_PUBLISH,
        /** Its id has not 32 bytes. */
        BAD_ID,
        /** It is larger than the whole cache. */
        TOO_LARGE,
        /** It is foreign, and packets of own groups leave no room for it. */
        NO_ROOM
    }

    /**
     * How much is kept, and of whom.
     *
     * @param bytes of encoded packets
     * @param foreignClusterShare divisor: when the cache is full, one cluster that we have not joined may hold 1/n of it
     * @param senderShare divisor: the same for one sender of foreign packets
     * @param fragments of one message
     * @param messageBytes of the largest message with all its packets
     */
    public record Limits(long bytes, int foreignClusterShare, int senderShare, int fragments, long messageBytes) {}

    private final PacketFields<P> fields;
    private final long capacity;
    private final Map<Bytes, CacheEntry<P>> byId = new LinkedHashMap<>();
    private final CacheList<P> own = new CacheList<>(CacheList.Slot.AGE);
    /** The youngest own publications. */
    private final CacheList<P> published = new CacheList<>(CacheList.Slot.AGE);

    private final CacheShares<P> foreign;
    private final ExpiryHeap<CacheEntry<P>> expiry = new ExpiryHeap<>();
    private final SummaryTrie ids = new SummaryTrie();
    private final Tally tally = new Tally();
    private final IdRow row = new IdRow();
    private final Followers<P> followers;
    private long bytes;
    private long inserted;

    /** An empty cache. */
    public PacketCache(PacketFields<P> fields, Limits limits) {
        this.fields = fields;
        capacity = limits.bytes();
        long clusterShare = capacity / limits.foreignClusterShare();
        foreign = new CacheShares<>(fields, clusterShare, senderShare(limits, clusterShare));
        followers = new Followers<>(fields, limits.fragments());
    }

    /** The room of one sender: where a cluster may hold a whole message of the largest size, its sender may bring it. */
    private static long senderShare(Limits limits, long clusterShare) {
        long share = limits.bytes() / limits.senderShare();
        return limits.messageBytes() <= clusterShare ? Math.max(share, limits.messageBytes()) : share;
    }

    /**
     * Takes in a packet if it is new, and evicts what has to go for it.
     *
     * @param ownCluster whether it belongs to a group that we have joined
     * @param sender the address that handed it over; null for own publications and restored packets
     * @param random for the jitter of its expiry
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
        List<Bytes> evicted = makeRoom(packet, charge, ownCluster, from);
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

    private List<Bytes> makeRoom(P packet, int charge, boolean ownCluster, @Nullable IpAddress from) {
        if (ownCharged() + foreign.charged() + charge <= capacity) {
            return List.of();
        }
        List<Bytes> evicted = new ArrayList<>();
        while (ownCharged() + foreign.charged() + charge > capacity) {
            CacheEntry<P> victim = ownCluster ? foreign.victim() : foreign.victimFor(packet, from, charge);
            victim = victim == null ? own.first() : victim;
            victim = victim == null ? published.first() : victim;
            if (victim == null) {
                throw new IllegalStateException("room is taken, but by nobody");
            }
            drop(victim);
            evicted.add(fields.packetId(victim.packet));
        }
        return evicted;
    }

    /** The last quarter is drawn. */
    private static long lifetimeNs(long ttlMs, boolean ownCluster, RandomGenerator random) {
        long full = fullNs(ttlMs, ownCluster);
        return full - random.nextLong(full / 4 + 1);
    }

    private static long fullNs(long ttlMs, boolean ownCluster) {
        long full = Lifetime.ns(ttlMs);
        return ownCluster || Lifetime.beyondUsualNs(ttlMs) > 0 ? full : Math.min(full, Lifetime.FOREIGN_MAX_MS * MS);
    }

    private void add(CacheEntry<P> entry) {
        byId.put(fields.packetId(entry.packet), entry);
        account(entry);
        expiry.add(entry);
        ids.add(fields.packetId(entry.packet));
        tally.add(fields.packetId(entry.packet));
        row.add(fields.packetId(entry.packet), entry.order());
        followers.add(entry);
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
        row.remove(entry.order());
        followers.remove(entry);
        bytes -= entry.size;
    }

    /** Takes a packet out, as when a fragment proves wrong; null when it is not there. */
    @Nullable
    public P remove(Bytes packetId) {
        CacheEntry<P> entry = byId.get(packetId);
        if (entry == null) {
            return null;
        }
        drop(entry);
        return entry.packet;
    }

    /** Keeps a cached packet, which this peer has just published, longer than all others. */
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

    /** A packet as it may be handed to others, with what is left of its life; null when it is not there or over. */
    @Nullable
    public P handover(Bytes packetId, long nowNs) {
        CacheEntry<P> entry = byId.get(packetId);
        return entry == null ? null : left(entry, nowNs);
    }

    private @Nullable P left(CacheEntry<P> entry, long nowNs) {
        return fields.left(entry.packet, Lifetime.aged(fields.ttlMs(entry.packet), nowNs - entry.insertedNs));
    }

    /** Packets that came before others have lower numbers; −1 for one that is not there. */
    public long age(Bytes packetId) {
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
     * Packets that name this one as their predecessor: messages and heads first, then fragments by index; of the same
     * kind the oldest first. Bounded; see {@link Followers}.
     */
    public List<P> followers(Bytes previousId) {
        return followers.of(previousId);
    }

    /** Packets that claim to be fragment {@code index} (1…) of a head, the oldest first, at most four. */
    public List<P> fragments(Bytes headId, int index) {
        return followers.of(headId, index);
    }

    /** A group has been joined: its packets are kept longer, and longer than others' from now on. */
    public void markOwn(Bytes clusterId, Bytes subclusterId) {
        reclassify(clusterId, subclusterId, true);
    }

    /** A group has been left: its packets are as foreign as any. */
    public void markForeign(Bytes clusterId, Bytes subclusterId) {
        reclassify(clusterId, subclusterId, false);
    }

    /**
     * These packets are as foreign as any from now on, but for what this peer has published lately.
     *
     * @param sparedBytes so much of the youngest stays as it is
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

    /** Rare, so everything is put into the lists anew, in the order of insertion. */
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
     * Removes packets whose time here is over, at most {@code max}, the longest over first.
     *
     * @return them with what is left of their lives elsewhere, at least a millisecond
     */
    public List<P> expire(long nowNs, int max) {
        List<P> expired = new ArrayList<>();
        while (expired.size() < max && expiry.nextNs() <= nowNs) {
            CacheEntry<P> entry = expiry.first();
            if (entry == null) {
                break;
            }
            drop(entry);
            P left = left(entry, nowNs);
            expired.add(left == null ? fields.withTtlMs(entry.packet, 1) : left);
        }
        return expired;
    }

    /** When the next packet expires, or {@link dev.starling.core.Env#NEVER}. */
    public long nextExpiryNs() {
        return expiry.nextNs();
    }

    /** What is held under a prefix of packet ids (§8). */
    public CacheSummary summary(String prefix) {
        return ids.summary(prefix);
    }

    /** The ids under a prefix, ascending, at most {@code max}. */
    public List<Bytes> under(String prefix, int max) {
        return ids.under(prefix, max);
    }

    /** All ids, the oldest first; a view. */
    public Collection<Bytes> ids() {
        return Collections.unmodifiableCollection(byId.keySet());
    }

    /** The ids of the packets that nobody has handed over. */
    public List<Bytes> ownAndRestored() {
        List<Bytes> found = new ArrayList<>();
        byId.forEach((id, entry) -> {
            if (entry.sender == null) {
                found.add(id);
            }
        });
        return found;
    }

    /** What tells which ids differ from those of another cache; holds until this one changes. */
    public Sketch sketch(long salt) {
        return new Sketch(row, salt);
    }

    /** What tells how many ids differ from those of another cache. */
    public Tally tally() {
        return tally;
    }

    /** Notes that a cached packet was spreading when it came. */
    public void markSpreading(Bytes packetId) {
        CacheEntry<P> entry = byId.get(packetId);
        if (entry != null) {
            entry.spreading = true;
        }
    }

    /** How long ago a packet came that was spreading then; {@link Long#MAX_VALUE} for any other. */
    public long spreadingForNs(Bytes packetId, long nowNs) {
        CacheEntry<P> entry = byId.get(packetId);
        return entry == null || !entry.spreading ? Long.MAX_VALUE : nowNs - entry.insertedNs;
    }

    /** The hash of the summary of everything, as pings carry it. */
    public Bytes hash() {
        return ids.hash();
    }

    /** How many packets there are. */
    public int packets() {
        return byId.size();
    }

    /** Their encoded size. */
    public long bytes() {
        return bytes;
    }

    /** The encoded size of packets of a cluster that we have not joined, small ones as charged. */
    public long foreignBytes(Bytes clusterId) {
        return foreign.chargedTo(clusterId);
    }
}

package dev.starling.internal.srp;

import static dev.starling.internal.core.util.Nanos.MS;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.internal.srp.peers.KnownPeer;
import dev.starling.internal.srp.peers.PeerTable;
import dev.starling.internal.srp.summary.CacheSummary;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Determines which peers hold a message that this peer published. Version 6 has no acknowledgements, but a summary
 * proves possession: a peer whose bucket hash equals the local one holds every packet in that bucket. A summary of a
 * single packet with a random hash makes a peer respond with its own summary. If that shows the packet to be missing,
 * the packet is pushed, so checking also repairs.
 *
 * <p>A Starling peer accepts a fragment only after all earlier ones and evicts the oldest first, so it holds the whole
 * message if it holds the first and the last packet. Reference peers accept fragments in any order and are asked about
 * each. A confirmation therefore costs two requests or one per packet, regardless of what else the caches hold.
 *
 * <p>Without such a request, a publication is confirmed by whatever shows that some peer holds it: an equal cache hash, a comparison or
 * an echo. A peer with a store may not have written it by then, so it is also asked for one summary, which it sends only once all its
 * packets are durable. A publication that leaves the cache unconfirmed is reported as failed.
 */
final class ReplicationTracker {
    /** The maximum number of remembered ids of published packets, which is more than a typical cache holds. */
    private static final int PUBLISHED_IDS_MAX = 32_768;

    private static final int WATCHES_MAX = 64;
    private static final int PEERS_AT_ONCE = 4;
    private static final int IDS_AT_ONCE = 48;

    /** The longest time for which the holders of a message are counted. */
    private static final long TRACKING_MAX_NS = 60_000 * MS;

    /** The delay before the neighbours are first asked whether they hold a message. */
    private static final long FIRST_REQUEST_DELAY_NS = 60 * MS;

    private static final long PERIOD_MAX_NS = 1000 * MS;
    private static final int HOLDERS_MAX = 16;

    /** The minimum interval between two heartbeats that confirm publications before they expire. */
    private static final long CHECK_INTERVAL_NS = 250 * MS;

    /** The reason why a publication fails in a group whose key was rotated. */
    static final String ROTATED = "the keys of this group were rotated before another peer was known to hold the"
            + " message; send it in the group with the next keys";

    private static final int RECEIPTS_MAX = 8;

    /**
     * The publications that a peer with a store has in its cache, until a summary shows that it has written them.
     *
     * @param prefix that of the awaited summary, whose length tells it from the response to an earlier request
     */
    private record Receipt(Bytes peerId, List<Unconfirmed> publications, String prefix, long askedNs) {}

    /** A publication that no other peer is known to hold. */
    private record Unconfirmed(long token, List<Bytes> ids, long publishedNs, long lifetimeNs) {
        /** Returns the middle of the lifetime. Packets expire in its last quarter. */
        long checkNs() {
            return publishedNs + lifetimeNs / 2;
        }
    }

    private static final class Watch {
        final long token;
        final List<Bytes> ids;
        final long untilNs;
        final Map<Bytes, BitSet> heldBy = new LinkedHashMap<>();
        long nextNs;
        long periodNs = 2 * FIRST_REQUEST_DELAY_NS;
        int holders;

        Watch(long token, List<Bytes> ids, long nowNs) {
            this.token = token;
            this.ids = ids;
            untilNs = nowNs + TRACKING_MAX_NS;
            nextNs = nowNs + FIRST_REQUEST_DELAY_NS;
        }

        boolean complete(KnownPeer peer) {
            BitSet held = heldBy.get(peer.id);
            return held != null
                    && (held.cardinality() == ids.size() || (peer.starling && held.get(0) && held.get(ids.size() - 1)));
        }
    }

    private final SrpContext context;
    private final PingHandler pingHandler;
    private final Publisher publisher;
    private @Nullable CacheSynchronizer cacheSync;
    private final SequencedMap<Long, List<Bytes>> publications = new LinkedHashMap<>();
    private final SequencedMap<Long, Watch> watches = new LinkedHashMap<>();
    /** The unconfirmed publications by the id of their first packet, oldest first. */
    private final Map<Bytes, Unconfirmed> unconfirmed = new LinkedHashMap<>();

    /** Oldest first. */
    private final Deque<Receipt> receipts = new ArrayDeque<>(0);

    private int receiptDepth = CacheSynchronizer.DEPTH_SINGLE;
    private int publishedIds;
    private long checkNs = Env.NEVER;

    ReplicationTracker(SrpContext context, PingHandler pingHandler, Publisher publisher) {
        this.context = context;
        this.pingHandler = pingHandler;
        this.publisher = publisher;
    }

    void setCacheSync(CacheSynchronizer value) {
        cacheSync = value;
    }

    /** Remembers a published message, so that it can be watched later. Only the most recent messages are retained. */
    void published(long token, List<Bytes> ids, long lifetimeNs) {
        List<Bytes> before = publications.put(token, ids);
        Unconfirmed publication = new Unconfirmed(token, ids, context.now(), lifetimeNs);
        unconfirmed.put(ids.getFirst(), publication);
        checkNs = Math.min(checkNs, publication.checkNs());
        publishedIds += ids.size() - (before == null ? 0 : before.size());
        while (publishedIds > PUBLISHED_IDS_MAX && publications.size() > 1) {
            Map.Entry<Long, List<Bytes>> oldest = publications.pollFirstEntry();
            publishedIds -= oldest.getValue().size();
            if (unconfirmed.remove(oldest.getValue().getFirst()) != null) {
                context.reached(SrpLimit.TRACKED_PUBLICATIONS, publications.size());
            }
        }
        if (context.cache.get(ids.getFirst()) == null) {
            removed(ids.getFirst(), /* expired= */ false);
        }
    }

    /** Reports the loss of an unconfirmed publication if its first packet has left the cache. */
    void removed(Bytes packetId, boolean expired) {
        Unconfirmed lost = unconfirmed.remove(packetId);
        if (lost == null) {
            return;
        }
        watches.remove(lost.token());
        if (expired) {
            context.reached(SrpLimit.UNCONFIRMED_EXPIRED, lost.lifetimeNs() / MS);
        } else {
            context.reached(
                    SrpLimit.UNCONFIRMED_EVICTED, context.config.limits().cacheBytes());
        }
        context.emit(new SrpEvent.Failed(
                lost.token(),
                "the message " + (expired ? "expired" : "was evicted from the full cache")
                        + " before another peer was known to hold it; publish it again when a peer is connected"));
    }

    /** Reports the failure of an unconfirmed publication whose first packet was removed because of a rotation. */
    void withdrawn(Bytes packetId) {
        Unconfirmed lost = unconfirmed.remove(packetId);
        if (lost != null) {
            watches.remove(lost.token());
            context.emit(new SrpEvent.Failed(lost.token(), ROTATED));
        }
    }

    /** Handles a copy of a cached packet, which shows that its sender has received it. */
    void echoed(SrpPacket packet, @Nullable KnownPeer sender) {
        Unconfirmed publication = unconfirmed.get(packet.packetId());
        if (publication != null && packet.index() < 0 && sender != null && sender.direct()) {
            cachedBy(sender, List.of(publication));
        }
    }

    /** Handles the proof that a peer holds all cached packets except these. */
    void holdsAllBut(KnownPeer peer, List<Bytes> lacking) {
        if (!unconfirmed.isEmpty()) {
            Set<Bytes> missing = new HashSet<>(lacking);
            cachedBy(
                    peer,
                    unconfirmed.values().stream()
                            .filter(publication -> publication.ids().stream().noneMatch(missing::contains))
                            .toList());
        }
    }

    /** Confirms publications that are in a peer's cache, or first asks that peer for a summary if it has a store. */
    private void cachedBy(KnownPeer peer, List<Unconfirmed> held) {
        if (!peer.stores) {
            confirm(held);
            return;
        }
        CacheSynchronizer current = cacheSync;
        long recentNs = context.now() - CHECK_INTERVAL_NS;
        if (current == null
                || held.isEmpty()
                || receipts.stream().anyMatch(one -> one.peerId().equals(peer.id) && one.askedNs() > recentNs)) {
            return;
        }
        if (receipts.size() == RECEIPTS_MAX) {
            receipts.removeFirst();
        }
        // Watches ask with the longest prefix.
        receiptDepth = receiptDepth + 1 < CacheSynchronizer.DEPTH_CHECK_MAX
                ? receiptDepth + 1
                : CacheSynchronizer.DEPTH_SINGLE;
        Bytes newest = held.getLast().ids().getFirst();
        receipts.add(new Receipt(peer.id, held, newest.hex().substring(0, receiptDepth + 1), context.now()));
        current.checkPossession(peer, newest, receiptDepth);
    }

    private void confirm(List<Unconfirmed> held) {
        held.forEach(publication -> unconfirmed.remove(publication.ids().getFirst()));
    }

    int unconfirmed() {
        return unconfirmed.size();
    }

    /**
     * Returns the unconfirmed publications to watch next. Watches that have found a holder give up their slots to them.
     */
    List<Long> nextToConfirm() {
        List<Long> next = unconfirmed.values().stream()
                .map(Unconfirmed::token)
                .limit(WATCHES_MAX / 2)
                .filter(token -> !watches.containsKey(token))
                .toList();
        if (!next.isEmpty() && watches.size() + next.size() > WATCHES_MAX / 2) {
            watches.values().removeIf(watch -> watch.holders > 0);
        }
        return next;
    }

    /** Handles the hash of a peer's whole cache. If it equals the local one, that peer holds every publication. */
    void summaryHash(KnownPeer peer, Bytes hash) {
        if (!unconfirmed.isEmpty() && hash.equals(context.cache.hash())) {
            holdsAllBut(peer, List.of());
        }
    }

    void watch(long token) {
        List<Bytes> ids = publications.get(token);
        if (ids == null) {
            context.emit(new SrpEvent.Failed(
                    token,
                    "the publication is no longer tracked: request its holders within " + PUBLISHED_IDS_MAX
                            + " packets of publishing it"));
            return;
        }
        if (watches.size() >= WATCHES_MAX) {
            if (watches.pollFirstEntry().getValue().holders == 0) {
                context.reached(SrpLimit.TRACKED_PUBLICATIONS, WATCHES_MAX);
            }
            context.reject(SrpRejection.TABLE_FULL, "watched publications");
        }
        watches.putIfAbsent(token, new Watch(token, ids, context.now()));
    }

    long deadlineNs() {
        long next = unconfirmed.isEmpty() ? Env.NEVER : checkNs;
        if (!receipts.isEmpty()) {
            next = Math.min(next, receipts.getFirst().askedNs() + TRACKING_MAX_NS);
        }
        for (Watch watch : watches.values()) {
            next = Math.min(next, watch.nextNs);
        }
        return next;
    }

    /** Handles a peer's summary, together with the local one for the same prefix. */
    void compared(KnownPeer peer, CacheSummary theirs, CacheSummary ours) {
        for (Iterator<Receipt> open = receipts.iterator(); open.hasNext(); ) {
            Receipt receipt = open.next();
            if (receipt.peerId().equals(peer.id)
                    && receipt.prefix().equals(theirs.prefix())
                    && provesPossession(receipt.publications().getLast().ids().getFirst(), theirs, ours)) {
                confirm(receipt.publications());
                open.remove();
            }
        }
        if (theirs.prefix().isEmpty()) {
            unconfirmed
                    .values()
                    .removeIf(publication ->
                            publication.ids().stream().allMatch(id -> provesPossession(id, theirs, ours)));
        }
        for (Watch watch : watches.values()) {
            boolean before = watch.complete(peer);
            BitSet held = watch.heldBy.computeIfAbsent(peer.id, id -> new BitSet());
            for (int i = 0; i < watch.ids.size(); i++) {
                if (!held.get(i) && provesPossession(watch.ids.get(i), theirs, ours)) {
                    held.set(i);
                }
            }
            if (!before && watch.complete(peer)) {
                watch.holders++;
                unconfirmed.remove(watch.ids.getFirst());
                context.emit(new SrpEvent.Holders(watch.token, watch.holders));
            }
        }
    }

    /** Returns whether equal hashes over a part of both caches prove that the peer holds the packet. */
    private boolean provesPossession(Bytes id, CacheSummary theirs, CacheSummary ours) {
        int depth = theirs.prefix().length();
        if (depth >= 2 * id.length() || context.cache.get(id) == null) {
            return false;
        }
        for (int i = 0; i < depth; i++) {
            if (Character.digit(theirs.prefix().charAt(i), 16) != id.nibble(i)) {
                return false;
            }
        }
        if (theirs.hash().equals(ours.hash())) {
            return true;
        }
        int digit = id.nibble(depth);
        Bytes our = ours.buckets().get(digit);
        return our != null && our.equals(theirs.buckets().get(digit));
    }

    void tick() {
        if (context.now() >= checkNs) {
            checkBeforeExpiry();
        }
        receipts.removeIf(receipt -> receipt.askedNs() + TRACKING_MAX_NS <= context.now());
        for (Watch watch : watches.values()) {
            if (watch.untilNs <= context.now() && watch.holders == 0) {
                context.emit(new SrpEvent.Holders(watch.token, 0));
            }
        }
        watches.values().removeIf(watch -> watch.untilNs <= context.now() || watch.holders >= HOLDERS_MAX);
        for (Watch watch : watches.values()) {
            if (context.now() >= watch.nextNs) {
                watch.nextNs = context.now() + watch.periodNs;
                watch.periodNs = Math.min(watch.periodNs * 3 / 2, PERIOD_MAX_NS);
                if (!publisher.isUnsent(watch.ids.getLast())) {
                    checkPeers(watch);
                }
            }
        }
    }

    /** Pings a neighbour if a publication is still unconfirmed halfway through its lifetime, because the pong has that peer's cache hash. */
    private void checkBeforeExpiry() {
        long now = context.now();
        boolean due = false;
        checkNs = Env.NEVER;
        for (Unconfirmed publication : unconfirmed.values()) {
            if (publication.checkNs() > now) {
                checkNs = Math.min(checkNs, Math.max(publication.checkNs(), now + CHECK_INTERVAL_NS));
            } else {
                due = true;
            }
        }
        if (due) {
            context.peers.draw(1, context.random(), pingHandler::alive).forEach(pingHandler.heartbeats::sendHeartbeat);
        }
    }

    private void checkPeers(Watch watch) {
        List<KnownPeer> open = context.peers.where(peer -> pingHandler.alive(peer) && !watch.complete(peer));
        for (KnownPeer peer : new ArrayList<>(PeerTable.sample(open, PEERS_AT_ONCE, context.random()))) {
            BitSet held = watch.heldBy.computeIfAbsent(peer.id, id -> new BitSet());
            if (peer.starling) {
                checkPacket(peer, watch, held, 0);
                checkPacket(peer, watch, held, watch.ids.size() - 1);
                continue;
            }
            int asked = 0;
            for (int i = held.nextClearBit(0);
                    i < watch.ids.size() && asked < IDS_AT_ONCE;
                    i = held.nextClearBit(i + 1)) {
                checkPacket(peer, watch, held, i);
                asked++;
            }
        }
    }

    private void checkPacket(KnownPeer peer, Watch watch, BitSet held, int packet) {
        CacheSynchronizer current = cacheSync;
        if (current != null && !held.get(packet)) {
            current.checkPossession(peer, watch.ids.get(packet), CacheSynchronizer.DEPTH_CHECK_MAX);
        }
    }
}

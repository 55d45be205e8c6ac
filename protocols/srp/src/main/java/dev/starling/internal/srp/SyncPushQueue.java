package dev.starling.internal.srp;

import static dev.starling.internal.core.util.Nanos.MS;
import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.internal.core.collections.ExpiringMap;
import dev.starling.internal.srp.peers.KnownPeer;
import dev.starling.internal.srp.sending.ReferencePeerQuota;
import dev.starling.internal.srp.sending.SendClass;
import dev.starling.internal.srp.timing.SrpTiming;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Pushes the packets that a cache comparison has found missing at other peers (docs/protocol/srp.md §8). Each peer gets
 * its packets in the order in which they were cached here, so fragments follow their heads and the oldest messages come
 * first. Peers are served round-robin, and other messages have priority.
 */
final class SyncPushQueue {
    /**
     * In usr4 of a PUBLISH between Starling peers, marks a packet that is pushed by a comparison rather than spreading.
     * The receiver removes the mark.
     */
    static final Bytes MARK = Bytes.utf8("starling/h");

    private static final int WAITING_MAX = 32_768;
    private static final int OFFERED_MAX = 32_768;
    private static final int AT_ONCE = 2048;

    /** The interval at which queued packets move to the send queue. */
    private static final long SEND_INTERVAL_NS = 5 * MS;

    /** The initial backoff before a packet is pushed again to a peer that still lacks it. It quadruples with each attempt. */
    private static final long BACKOFF_NS = 20 * SECOND;

    /** The longest backoff. */
    private static final long BACKOFF_MAX_NS = 6 * 3600 * SECOND;

    /** The age at which a comparison is stale, because the packets that were then in flight from the peer's feeders have arrived. */
    private static final long COMPARISON_STALE_NS = SrpTiming.IN_FLIGHT_NS;

    /** The time that feeders may take to deliver a packet over slow links. */
    private static final long SPREAD_MAX_NS = 300 * SECOND;

    /** The longest wait for the quota of a reference peer. Finding the packet again would take hundreds of summaries. */
    private static final long QUOTA_WAIT_NS = 30 * SECOND;

    private record QueuedPacket(Bytes packetId, long atNs) {}

    private record Offer(Bytes peerId, Bytes packetId) {}

    private record Offered(long waitNs, long retryNs) {}

    private final SrpContext context;
    private final Heartbeats heartbeats;
    /** The queued packets by peer, in round-robin order, and then by age. */
    private final SequencedMap<Bytes, SortedMap<Long, QueuedPacket>> waiting = new LinkedHashMap<>();

    private final ExpiringMap<Offer, Offered> offered = new ExpiringMap<>(OFFERED_MAX);
    private int count;
    private long nextNs = Env.NEVER;

    SyncPushQueue(SrpContext context, Heartbeats heartbeats) {
        this.context = context;
        this.heartbeats = heartbeats;
    }

    /** Queues all packets under a prefix. Returns whether any of them is presumably new to the peer. */
    boolean enqueue(KnownPeer peer, String prefix) {
        return enqueue(peer, context.cache.idsWithPrefix(prefix, AT_ONCE));
    }

    /**
     * Queues the given packets, except very recent ones that the peer's feeders may be delivering. Returns whether any
     * of them is presumably new to the peer.
     */
    boolean enqueue(KnownPeer peer, Collection<Bytes> ids) {
        boolean fed = peer.choosesFeeders && context.now() - peer.directNs >= SrpTiming.IN_FLIGHT_NS;
        boolean any = false;
        for (Bytes id : ids) {
            if (fed && context.cache.spreadingForNs(id, context.now()) < SrpTiming.SPREAD_NS) {
                continue;
            }
            Offered before = offered.get(new Offer(peer.id, id), context.now());
            if (before != null && context.now() < before.retryNs()) {
                continue;
            }
            if (count >= WAITING_MAX) {
                context.reject(SrpRejection.TABLE_FULL, "packets to hand over");
                context.reached(SrpLimit.REPAIRS, WAITING_MAX);
                return any;
            }
            any = true;
            if (waiting.computeIfAbsent(peer.id, each -> new TreeMap<>())
                            .put(context.cache.insertionOrder(id), new QueuedPacket(id, context.now()))
                    == null) {
                count++;
                nextNs = Math.min(nextNs, context.now() + SrpTiming.PUSH_DELAY_NS);
            }
        }
        return any;
    }

    /**
     * Returns whether packets for this peer are queued here or backlogged in the send queue. A comparison would report
     * them as missing.
     */
    boolean hasBacklog(KnownPeer peer) {
        return waiting.containsKey(peer.id) || context.isBacklogged(peer, SendClass.SYNC);
    }

    /** Records that a local packet was published to a peer, so that it is not pushed again while it is in flight. */
    void published(KnownPeer peer, Bytes packetId) {
        long retryNs = context.now() + SrpTiming.IN_FLIGHT_NS;
        offered.put(new Offer(peer.id, packetId), new Offered(0, retryNs), retryNs);
    }

    private void offer(KnownPeer peer, Bytes packetId) {
        Offer offer = new Offer(peer.id, packetId);
        Offered before = offered.get(offer, context.now());
        long waitedNs = before == null ? 0 : before.waitNs();
        // A peer that supports notes gets an early first retry, because a datagram is more often lost than refused.
        long waitNs = waitedNs == 0 && peer.supportsNotes()
                ? SrpTiming.PUSH_LOST_NS
                : Math.clamp(4 * waitedNs, BACKOFF_NS, BACKOFF_MAX_NS);
        long retryNs = context.now() + waitNs;
        offered.put(offer, new Offered(waitNs, retryNs), retryNs + Math.max(waitNs, 2 * BACKOFF_NS - waitNs));
    }

    long deadlineNs() {
        return nextNs;
    }

    void tick() {
        if (context.now() < nextNs) {
            return;
        }
        offered.expire(context.now());
        Set<Bytes> skipped = new HashSet<>();
        while (waiting.size() > skipped.size()
                && !context.isRateLimited()
                && context.queue.waiting(SendClass.SYNC)
                        < context.config.limits().sendQueue() / 2) {
            Map.Entry<Bytes, SortedMap<Long, QueuedPacket>> turn = waiting.pollFirstEntry();
            KnownPeer peer = context.peers.get(turn.getKey());
            SortedMap<Long, QueuedPacket> packets = turn.getValue();
            if (peer == null || !peer.direct()) {
                count -= packets.size();
                continue;
            }
            if (heartbeats.isResponsive(peer) && !context.isBacklogged(peer, SendClass.SYNC)) {
                QueuedPacket oldest = packets.firstEntry().getValue();
                if (isOvertaken(peer, oldest) || send(peer, oldest)) {
                    packets.pollFirstEntry();
                    count--;
                } else {
                    skipped.add(peer.id);
                }
            } else {
                skipped.add(peer.id);
            }
            if (!packets.isEmpty()) {
                waiting.putLast(peer.id, packets);
            }
        }
        nextNs = waiting.isEmpty() ? Env.NEVER : context.now() + SEND_INTERVAL_NS;
    }

    /**
     * Returns whether the peer may have received the packet from its feeders since the comparison. If it has not, the
     * next comparison finds the packet again.
     */
    private boolean isOvertaken(KnownPeer peer, QueuedPacket planned) {
        long now = context.now();
        return peer.choosesFeeders
                && now - planned.atNs() > COMPARISON_STALE_NS
                && context.cache.spreadingForNs(planned.packetId(), now) < Math.min(SPREAD_MAX_NS, now - peer.directNs);
    }

    /** Sends or discards a queued packet. Returns false if the packet must wait for the peer's quota. */
    private boolean send(KnownPeer peer, QueuedPacket planned) {
        Bytes packetId = planned.packetId();
        SrpPacket packet = context.cache.forSending(packetId, context.now());
        if (packet == null || context.rotations.holdsCached(packet)) {
            return true;
        }
        if (!context.withinQuota(peer, packet)) {
            if (context.now() - planned.atNs() < QUOTA_WAIT_NS) {
                return false;
            }
            context.reject(SrpRejection.PEER_QUOTA, peer.endpoint.toString());
            context.reached(SrpLimit.REFERENCE_QUOTA, ReferencePeerQuota.PER_MINUTE);
            return true;
        }
        offer(peer, packetId);
        heartbeats.sent(peer);
        boolean spreads = peer.choosesFeeders
                && context.cache.spreadingForNs(packetId, context.now()) < SrpTiming.RELAYED_PUSH_AGE_NS;
        boolean mark = peer.starling && !spreads && !SrpPacket.isSet(packet.usr4());
        context.send(peer, mark ? packet.with().usr4(MARK).build() : packet, SendClass.SYNC);
        return true;
    }

    void clear() {
        waiting.clear();
        offered.clear();
        count = 0;
    }
}

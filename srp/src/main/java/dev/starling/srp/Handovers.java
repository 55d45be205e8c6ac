package dev.starling.srp;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.srp.peers.KnownPeer;
import dev.starling.srp.sending.SendClass;
import dev.starling.tables.ExpiringMap;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Packets for peers that lack them, as a comparison of caches has shown (docs/protocol/srp.md §8). Each peer gets them
 * in the order in which they came here, so that fragments follow their heads and the oldest messages come first; the
 * peers have their turns, and everything else that is to be sent goes first.
 */
final class Handovers {
    /** In usr4 of a PUBLISH between Starling peers: this one is handed over, not spreading. Taken out on arrival. */
    static final Bytes MARK = Bytes.utf8("starling/h");

    private static final long MS = 1_000_000L;
    private static final int WAITING_MAX = 32_768;
    private static final int OFFERED_MAX = 32_768;
    private static final int AT_ONCE = 2048;
    private static final long PACE_NS = 5 * MS;
    /** Differences are found in the order of ids: a moment later they can be sent in the order of their age. */
    private static final long GATHER_NS = 20 * MS;
    /** A peer that shows that it still lacks a packet gets it again after this time, then after four times as long … */
    private static final long AGAIN_NS = 20_000 * MS;

    /** Who takes notes gets it once sooner: a datagram is lost more often than it is refused. */
    private static final long LOST_NS = 2000 * MS;

    private static final long AGAIN_MAX_NS = 6L * 3600 * 1000 * MS;
    /** So long a packet that was published to a peer may be on its way. */
    private static final long UNDER_WAY_NS = 1000 * MS;

    /** So long feeders take to bring everybody what we have got. */
    private static final long FEEDING_NS = 400 * MS;

    /** A peer whose feeders have failed to bring it so young a packet passes it on: those that it feeds may lack it, too. */
    private static final long YOUNG_NS = 3000 * MS;

    /** What feeders may be bringing a peer is not handed over by a comparison older than this; and so long they may take on slow lines. */
    private static final long FRESH_NS = 1000 * MS;

    private static final long SLOW_FEEDING_NS = 300_000 * MS;

    /** So long a packet waits for the quota of a reference peer: finding it again takes hundreds of summaries. */
    private static final long QUOTA_NS = 30_000 * MS;

    private record Planned(Bytes packetId, long atNs) {}

    private record Offer(Bytes peerId, Bytes packetId) {}

    private record Offered(long waitNs, long againNs) {}

    private final SrpContext context;
    private final Heartbeats heartbeats;
    /** By peer, the one whose turn it is first; then by the packets' age. */
    private final SequencedMap<Bytes, SortedMap<Long, Planned>> waiting = new LinkedHashMap<>();

    private final ExpiringMap<Offer, Offered> offered = new ExpiringMap<>(OFFERED_MAX);
    private int count;
    private long nextNs = Env.NEVER;

    Handovers(SrpContext context, Heartbeats heartbeats) {
        this.context = context;
        this.heartbeats = heartbeats;
    }

    /** Plans to hand over all packets under a prefix; returns whether any of them is new to the peer, as far as known. */
    boolean plan(KnownPeer peer, String prefix) {
        return plan(peer, context.cache.under(prefix, AT_ONCE));
    }

    /** The same for these packets. What has only just come is left out where the peer's feeders may be bringing it. */
    boolean plan(KnownPeer peer, Collection<Bytes> ids) {
        boolean fed = peer.choosesFeeders && context.now() - peer.directNs >= UNDER_WAY_NS;
        boolean any = false;
        for (Bytes id : ids) {
            if (fed && context.cache.spreadingForNs(id, context.now()) < FEEDING_NS) {
                continue;
            }
            Offered before = offered.get(new Offer(peer.id, id), context.now());
            if (before != null && context.now() < before.againNs()) {
                continue;
            }
            if (count >= WAITING_MAX) {
                context.reject(SrpRejection.TABLE_FULL, "packets to hand over");
                return any;
            }
            any = true;
            if (waiting.computeIfAbsent(peer.id, each -> new TreeMap<>())
                            .put(context.cache.age(id), new Planned(id, context.now()))
                    == null) {
                count++;
                nextNs = Math.min(nextNs, context.now() + GATHER_NS);
            }
        }
        return any;
    }

    /** Whether packets wait for this peer, here or many in the send queue: a comparison would find them missing. */
    boolean waitFor(KnownPeer peer) {
        return waiting.containsKey(peer.id) || context.isBacklogged(peer, SendClass.SYNC);
    }

    /** An own packet has been published to a peer: should it show that it lacks it, that one is still on its way. */
    void published(KnownPeer peer, Bytes packetId) {
        long againNs = context.now() + UNDER_WAY_NS;
        offered.put(new Offer(peer.id, packetId), new Offered(0, againNs), againNs);
    }

    private void offer(KnownPeer peer, Bytes packetId) {
        Offer offer = new Offer(peer.id, packetId);
        Offered before = offered.get(offer, context.now());
        long waitedNs = before == null ? 0 : before.waitNs();
        long waitNs = waitedNs == 0 && peer.takesNotes() ? LOST_NS : Math.clamp(4 * waitedNs, AGAIN_NS, AGAIN_MAX_NS);
        long againNs = context.now() + waitNs;
        offered.put(offer, new Offered(waitNs, againNs), againNs + Math.max(waitNs, 2 * AGAIN_NS - waitNs));
    }

    long deadlineNs() {
        return nextNs;
    }

    void tick() {
        if (context.now() < nextNs) {
            return;
        }
        offered.expire(context.now());
        Set<Bytes> passedOver = new HashSet<>();
        while (waiting.size() > passedOver.size()
                && !context.isSendingAllItMay()
                && context.queue.waiting(SendClass.SYNC)
                        < context.config.limits().sendQueue() / 2) {
            Map.Entry<Bytes, SortedMap<Long, Planned>> turn = waiting.pollFirstEntry();
            KnownPeer peer = context.peers.get(turn.getKey());
            SortedMap<Long, Planned> packets = turn.getValue();
            if (peer == null || !peer.direct()) {
                count -= packets.size();
                continue;
            }
            if (heartbeats.hears(peer) && !context.isBacklogged(peer, SendClass.SYNC)) {
                Planned oldest = packets.firstEntry().getValue();
                if (isOvertaken(peer, oldest) || send(peer, oldest)) {
                    packets.pollFirstEntry();
                    count--;
                } else {
                    passedOver.add(peer.id);
                }
            } else {
                passedOver.add(peer.id);
            }
            if (!packets.isEmpty()) {
                waiting.putLast(peer.id, packets);
            }
        }
        nextNs = waiting.isEmpty() ? Env.NEVER : context.now() + PACE_NS;
    }

    /** Whether the peer may have got the packet from its feeders since it was found missing; if not, the next comparison finds it again. */
    private boolean isOvertaken(KnownPeer peer, Planned planned) {
        long now = context.now();
        return peer.choosesFeeders
                && now - planned.atNs() > FRESH_NS
                && context.cache.spreadingForNs(planned.packetId(), now)
                        < Math.min(SLOW_FEEDING_NS, now - peer.directNs);
    }

    /** False where it is to wait for the peer's quota. */
    private boolean send(KnownPeer peer, Planned planned) {
        Bytes packetId = planned.packetId();
        SrpPacket packet = context.cache.handover(packetId, context.now());
        if (packet == null) {
            return true;
        }
        if (!context.withinQuota(peer, packet)) {
            if (context.now() - planned.atNs() < QUOTA_NS) {
                return false;
            }
            context.reject(SrpRejection.PEER_QUOTA, peer.endpoint.toString());
            return true;
        }
        offer(peer, packetId);
        heartbeats.sent(peer);
        boolean spreads = peer.choosesFeeders && context.cache.spreadingForNs(packetId, context.now()) < YOUNG_NS;
        boolean mark = peer.starling && !spreads && !SrpPacket.isSet(packet.usr4());
        context.send(peer, mark ? packet.with().usr4(MARK).build() : packet, SendClass.SYNC);
        return true;
    }

    void clear() {
        waiting.clear();
        offered.clear();
        count = 0;
    }

    /** Packets that wait, for all peers. */
    int waiting() {
        return count;
    }
}

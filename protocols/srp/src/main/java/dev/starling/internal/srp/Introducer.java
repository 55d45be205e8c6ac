package dev.starling.internal.srp;

import dev.starling.config.SrpConfig;
import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.internal.core.collections.ExpiringMap;
import dev.starling.internal.core.collections.TokenBucket;
import dev.starling.internal.nat.traversal.TraversalStrategy;
import dev.starling.internal.srp.body.SrpBody;
import dev.starling.internal.srp.group.GroupId;
import dev.starling.internal.srp.peers.KnownPeer;
import dev.starling.internal.srp.sending.SendClass;
import dev.starling.internal.srp.timing.SrpTiming;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Sends INTRO packets (§7), which introduce two peers to each other, at most once per pair in two ticks. A joining peer
 * is introduced to some members of its group and to some other peers, and so is a peer that has lost its slot here.
 *
 * <p>Introductions are limited to a share of the send rate. Otherwise an indexed peer that many peers join at once
 * would fill its queue with them, and delay the responses and packets that those peers need first. When the share runs
 * low, each peer gets only one introduction, and its first neighbour makes the others.
 */
final class Introducer {
    private static final int PAIRS = 4096;

    /**
     * The divisor of the send rate that gives the rate of introduced pairs, each of which takes two datagrams. The next
     * constant divides the queue size to give the burst.
     */
    private static final int RATE_SHARE = 6;

    private static final int QUEUE_SHARE = 4;
    /** In usr4, which the reference implementation ignores, states that both peers are members of the named group. */
    private static final Bytes TOGETHER = Bytes.utf8("together");

    /**
     * In usr1 of a JOIN, which the reference implementation ignores, states that the JOIN is for direct neighbours and
     * must not be relayed.
     */
    static final Bytes NEAR = Bytes.utf8("near");

    /** In usr1 of a JOIN, states that the sender knows enough members of the group, so the JOIN need not be relayed. */
    static final Bytes ENOUGH = Bytes.utf8("enough");

    /** In usr3 of a JOIN, states that the sender knows no member of the group and wants no other introductions (§22). */
    static final Bytes MEMBERS_ONLY = Bytes.utf8("members");

    /** In usr3 of an INTRO, states that one of the two peers has a list of groups, so the introducer serves those of both (§22). */
    static final Bytes LISTS = Bytes.utf8("lists");

    /** The number of members that a search is introduced to. */
    private static final int MEMBERS_PER_SEARCH = 2;

    /** One in this many JOINs of a peer with few connections is answered regardless of NAT types. */
    private static final int ANY_NAT_EVERY = 4;

    private final SrpContext context;
    private final PingHandler pingHandler;
    private final ExpiringMap<Bytes, Boolean> recentPairs;
    private final TokenBucket budget;

    /** The number of pairs in the budget that are reserved for first introductions. */
    private final int reserve;

    Introducer(SrpContext context, PingHandler pingHandler) {
        this.context = context;
        this.pingHandler = pingHandler;
        SrpConfig.Limits limits = context.config.limits();
        recentPairs = new ExpiringMap<>(Math.max(PAIRS, 2 * limits.peers()));
        int atOnce = Math.ceilDiv(limits.sendQueue(), QUEUE_SHARE);
        budget = TokenBucket.perSecond(pairsPerSecond(), atOnce);
        reserve = atOnce / 2;
    }

    private int pairsPerSecond() {
        return Math.ceilDiv(context.config.limits().sendPerSecond(), RATE_SHARE);
    }

    /** Counts work that is left out because the budget is low. */
    void reject(String detail) {
        context.reject(SrpRejection.RATE, detail);
        context.reached(SrpLimit.INTRODUCTION_RATE, pairsPerSecond());
    }

    /** Returns whether the budget has fallen below the reserve, so that introductions must be rationed. */
    boolean isRationed() {
        return !budget.has(reserve, context.now());
    }

    /** Removes the pairs that may be introduced again. */
    void expire() {
        recentPairs.expire(context.now());
    }

    /**
     * Returns a predicate for the peers to which a peer may be introduced: live peers to which it was not introduced
     * recently.
     */
    private Predicate<KnownPeer> candidatesFor(Joiner joiner) {
        KnownPeer about = joiner.peer();
        return peer -> peer != about
                && !peer.indexed
                && peer.natBits != 0
                && pingHandler.alive(peer)
                && !peer.id.equals(about.id)
                && recentPairs.get(pairKey(joiner, peer), context.now()) == null;
    }

    /**
     * The peer to introduce, as it announced itself.
     *
     * @param need its stated need for connections
     * @param search whether it wants only members, even those that it has recently declined as mere neighbours
     */
    private record Joiner(
            KnownPeer peer,
            GroupId group,
            int natBits,
            Endpoint at,
            Bytes need,
            long hops,
            boolean rendezvous,
            boolean search) {}

    /**
     * Introduces the sender of a JOIN to some peers. If the JOIN is a rendezvous reply, the peer that it refers to is
     * excluded.
     */
    void introduceToSome(SrpPacket packet, SrpBody.Join join, KnownPeer joiner) {
        Bytes other = join.rendezvousRequesterPeerId();
        Joiner announced = joiner(packet, join, joiner, join.rendezvousPeerId() != null);
        if (announced.search()) {
            introduceToMembers(announced);
        } else {
            introduceToSome(announced, peer -> other == null || !peer.id.equals(other), packet.usr1());
        }
    }

    private void introduceToMembers(Joiner joiner) {
        int wanted = Math.min(context.config.relay().introsPerJoin(), isRationed() ? 1 : MEMBERS_PER_SEARCH);
        context.peers
                .drawFrom(joiner.group(), wanted, context.random(), candidatesFor(joiner))
                .forEach(peer -> pair(joiner, peer));
    }

    /** Introduces exactly these two peers, for a rendezvous. */
    void pair(SrpPacket packet, SrpBody.Join join, KnownPeer joiner, KnownPeer peer) {
        if (isRationed()) {
            reject("rendezvous");
        } else {
            pair(joiner(packet, join, joiner, /* rendezvous= */ true), peer);
        }
    }

    /**
     * Builds the joiner's description. Its announced port is preferred to the observed one, because behind a NAT only
     * the joiner knows which port others can reach.
     */
    private static Joiner joiner(SrpPacket packet, SrpBody.Join join, KnownPeer peer, boolean rendezvous) {
        Endpoint at =
                join.address().equals(peer.endpoint.ip()) ? new Endpoint(join.address(), join.port()) : peer.endpoint;
        return new Joiner(
                peer,
                JoinedGroups.idOf(packet),
                join.natType(),
                at,
                GroupMembership.needOf(packet),
                packet.hops(),
                rendezvous,
                SrpContext.isFromStarling(packet) && packet.usr3().equals(MEMBERS_ONLY));
    }

    /**
     * Introduces a joiner to some peers. Half of them are members of its group and the rest are arbitrary, so the
     * network stays connected. Peers that the joiner can reach with a ping are preferred, because others cost a
     * thousand datagrams or must be proxied by this peer.
     *
     * @param reach usr1 of the JOIN
     */
    private void introduceToSome(Joiner joiner, Predicate<KnownPeer> wantedToo, Bytes reach) {
        boolean few = GroupMembership.isFew(joiner.need());
        boolean anyNat = few && !reach.equals(NEAR) && context.random().nextInt(ANY_NAT_EVERY) == 0;
        List<KnownPeer> chosen = new ArrayList<>();
        Predicate<KnownPeer> fits = candidatesFor(joiner).and(wantedToo).and(peer -> !chosen.contains(peer));
        Predicate<KnownPeer> easy = fits.and(
                peer -> anyNat || NatType.approach(joiner.natBits(), peer.natBits) == TraversalStrategy.DIRECT);
        int usual = context.config.relay().introsPerJoin();
        int wanted = reach.equals(ENOUGH) && !few ? Math.min(1, usual) : usual;
        if (isRationed()) {
            reject("further introductions");
            wanted = Math.min(wanted, joiner.peer().starling && !SrpPacket.isSet(joiner.need()) ? 0 : 1);
        }
        // At first an indexed peer has more candidates than an ordinary neighbour.
        boolean includeHardNats = !reach.equals(NEAR) || context.setup.indexed();
        int members = wanted == 1 && !GroupMembership.isFewMembers(joiner.need())
                ? context.random().nextInt(2)
                : (wanted + 1) / 2;
        chosen.addAll(context.peers.drawFrom(joiner.group(), members, context.random(), easy));
        if (includeHardNats && !reach.equals(ENOUGH)) {
            chosen.addAll(context.peers.drawFrom(joiner.group(), members - chosen.size(), context.random(), fits));
        }
        chosen.addAll(context.peers.draw(wanted - chosen.size(), context.random(), easy));
        if (includeHardNats && (!joiner.peer().starling || (few && (chosen.isEmpty() || context.setup.indexed())))) {
            chosen.addAll(context.peers.draw(wanted - chosen.size(), context.random(), fits));
        }
        for (KnownPeer peer : chosen) {
            pair(joiner, peer);
        }
    }

    /** Introduces a peer that has no slot here to other peers. */
    void onDisplaced(KnownPeer peer) {
        GroupId group = peer.groups().isEmpty()
                ? new GroupId(SrpPacket.UNSET, SrpPacket.UNSET)
                : peer.groups().getLast();
        if (NatType.valid(peer.natBits)) {
            introduceToSome(
                    new Joiner(
                            peer,
                            group,
                            peer.natBits,
                            peer.endpoint,
                            SrpPacket.UNSET,
                            0,
                            /* rendezvous= */ false,
                            /* search= */ false),
                    any -> true,
                    SrpPacket.UNSET);
        }
    }

    /** Introduces a peer and the joiner to each other. */
    private void pair(Joiner joiner, KnownPeer peer) {
        if (!budget.take(1, context.now())) {
            reject("introductions");
            return;
        }
        KnownPeer joined = joiner.peer();
        recentPairs.put(
                pairKey(joiner, peer),
                Boolean.TRUE,
                context.now()
                        + (joiner.search()
                                ? SrpTiming.REINTRODUCTION_NS
                                : 2 * context.config.timers().keepalive()));
        context.send(
                peer, intro(joiner, peer, joined.id, joiner.natBits(), joiner.at(), joiner.need()), SendClass.CONTROL);
        context.send(
                joined, intro(joiner, peer, peer.id, peer.natBits, peer.endpoint, SrpPacket.UNSET), SendClass.CONTROL);
    }

    private static Bytes pairKey(Joiner joiner, KnownPeer peer) {
        Bytes one = joiner.peer().id;
        Bytes pair = one.compareTo(peer.id) < 0 ? Bytes.concat(one, peer.id) : Bytes.concat(peer.id, one);
        return joiner.search() ? Bytes.concat(pair, MEMBERS_ONLY) : pair;
    }

    /** Builds one of the two INTROs for the joiner and a peer. */
    private SrpPacket intro(Joiner joiner, KnownPeer peer, Bytes about, int natBits, Endpoint at, Bytes need) {
        boolean together = joiner.peer().isIn(joiner.group()) && peer.isIn(joiner.group());
        boolean lists = joiner.peer().groupList() != null || peer.groupList() != null;
        // The timestamp changes the id, so that the receiver does not drop the response to a search as a duplicate.
        Long timestamp = joiner.search() ? context.epochMs() : null;
        SrpBody.Intro body =
                new SrpBody.Intro(about, context.selfId, joiner.rendezvous(), natBits, at.ip(), at.port(), timestamp);
        SrpPacket packet = context.control(SrpType.INTRO, body)
                .clusterId(joiner.group().clusterId())
                .subclusterId(joiner.group().subclusterId())
                .hops(joiner.hops() + 1)
                .usr1(Bytes.utf8(Long.toString(context.epochMs())))
                .usr2(need)
                .usr3(lists ? LISTS : SrpPacket.UNSET)
                .usr4(together ? TOGETHER : SrpPacket.UNSET)
                .build();
        context.seenPackets.remember(
                packet.packetId(), context.now() + 2 * context.config.timers().keepalive());
        return packet;
    }

    /**
     * Returns whether an INTRO introduces a member of the group that it names. The reference implementation names the
     * joiner's group in every INTRO, but this implies membership only for a rendezvous.
     */
    static boolean isSameGroup(SrpPacket intro, SrpBody.Intro body, @Nullable KnownPeer introducer) {
        return (introducer != null && introducer.starling)
                ? intro.usr4().equals(TOGETHER)
                : Boolean.TRUE.equals(body.isRendezvous());
    }
}

package dev.starling.srp;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.nat.traversal.Approach;
import dev.starling.srp.body.SrpBody;
import dev.starling.srp.group.GroupId;
import dev.starling.srp.peers.KnownPeer;
import dev.starling.srp.sending.SendClass;
import dev.starling.tables.ExpiringMap;
import dev.starling.tables.TokenBucket;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * INTRO, the making side (§7): two peers are told of each other, each pair once in two ticks. Joiners are introduced to some
 * of their group and some others, and so are those for whom there is no room here any more.
 *
 * <p>Introductions have a share of what this peer may send. A seed to which a crowd comes would else fill its queue with them, and keep newcomers
 * waiting for the answers and packets that they need first. As the share runs out, each gets one introduction: its first neighbour makes the others.
 */
final class Introductions {
    private static final int PAIRS = 4096;

    /** One pair, which is two datagrams, for so many that may be sent a second; and at once for so many that may wait. */
    private static final int RATE_SHARE = 6;

    private static final int QUEUE_SHARE = 4;
    /** In usr4, which the reference ignores: both are of the group that the introduction names. */
    private static final Bytes TOGETHER = Bytes.utf8("together");

    /** In usr1 of a JOIN, likewise: it is for the peers next door, and not to be relayed. */
    static final Bytes NEAR = Bytes.utf8("near");

    /** The same: its sender knows enough members of the group, and nobody need pass it on. */
    static final Bytes ENOUGH = Bytes.utf8("enough");

    /** Of the joins of a peer with few connections, one in so many is answered without regard to NATs. */
    private static final int ANY_NAT_EVERY = 4;

    private final SrpContext context;
    private final Contacts contacts;
    private final ExpiringMap<Bytes, Boolean> made;
    private final TokenBucket share;

    /** So many pairs of the share are kept for first introductions. */
    private final int reserve;

    Introductions(SrpContext context, Contacts contacts) {
        this.context = context;
        this.contacts = contacts;
        SrpConfig.Limits limits = context.config.limits();
        made = new ExpiringMap<>(Math.max(PAIRS, 2 * limits.peers()));
        int atOnce = Math.ceilDiv(limits.sendQueue(), QUEUE_SHARE);
        share = TokenBucket.perSecond(Math.ceilDiv(limits.sendPerSecond(), RATE_SHARE), atOnce);
        reserve = atOnce / 2;
    }

    /** Whether more are asked for than can be made. */
    boolean areScarce() {
        return !share.has(reserve, context.now());
    }

    /** Forgets the pairs that may be introduced again. */
    void expire() {
        made.expire(context.now());
    }

    /** The peers that one may be introduced to: living ones that it is not known to have been introduced to lately. */
    private Predicate<KnownPeer> fit(KnownPeer about) {
        return peer -> peer != about
                && !peer.indexed
                && peer.natBits != 0
                && contacts.alive(peer)
                && !peer.id.equals(about.id)
                && made.get(pairKey(peer.id, about.id), context.now()) == null;
    }

    /**
     * The peer to introduce, as it announced itself.
     *
     * @param need what it said of its need for connections
     */
    private record Joiner(
            KnownPeer peer, GroupId group, int natBits, Endpoint at, Bytes need, long hops, boolean rendezvous) {}

    /** Introduces a joiner that is the sender; an answer to a rendezvous is about another peer, which is left out. */
    void toSome(SrpPacket packet, SrpBody.Join join, KnownPeer joiner) {
        Bytes other = join.rendezvousRequesterPeerId();
        toSome(
                joiner(packet, join, joiner, join.rendezvousPeerId() != null),
                peer -> other == null || !peer.id.equals(other),
                packet.usr1());
    }

    /** Introduces exactly these two, by rendezvous. */
    void pair(SrpPacket packet, SrpBody.Join join, KnownPeer joiner, KnownPeer peer) {
        if (areScarce()) {
            context.reject(SrpRejection.RATE, "rendezvous");
        } else {
            pair(joiner(packet, join, joiner, /* rendezvous= */ true), peer);
        }
    }

    /** The port may be another one than we see: behind a NAT, only the joiner knows which one others reach. */
    private static Joiner joiner(SrpPacket packet, SrpBody.Join join, KnownPeer peer, boolean rendezvous) {
        Endpoint at =
                join.address().equals(peer.endpoint.ip()) ? new Endpoint(join.address(), join.port()) : peer.endpoint;
        return new Joiner(
                peer, Groups.idOf(packet), join.natType(), at, Memberships.passedOn(packet), packet.hops(), rendezvous);
    }

    /**
     * Half of the introductions go to members of the same group, the rest anywhere: the network stays one piece. Peers that the joiner
     * reaches with a ping come first: others cost a thousand datagrams, or are reached through us only.
     *
     * @param reach usr1 of the join
     */
    private void toSome(Joiner joiner, Predicate<KnownPeer> wantedToo, Bytes reach) {
        boolean few = Memberships.isFew(joiner.need());
        boolean anyNat = few && !reach.equals(NEAR) && context.random().nextInt(ANY_NAT_EVERY) == 0;
        List<KnownPeer> chosen = new ArrayList<>();
        Predicate<KnownPeer> fits = fit(joiner.peer()).and(wantedToo).and(peer -> !chosen.contains(peer));
        Predicate<KnownPeer> easy =
                fits.and(peer -> anyNat || NatType.approach(joiner.natBits(), peer.natBits) == Approach.DIRECT);
        int usual = context.config.relay().introsPerJoin();
        int wanted = reach.equals(ENOUGH) && !few ? Math.min(1, usual) : usual;
        if (areScarce()) {
            context.reject(SrpRejection.RATE, "further introductions");
            wanted = Math.min(wanted, joiner.peer().starling && !SrpPacket.isSet(joiner.need()) ? 0 : 1);
        }
        // At first the seeds know more than a neighbour, who has few to choose from.
        boolean hardOnes = !reach.equals(NEAR) || context.setup.indexed();
        int members = wanted == 1 && !Memberships.isFewMembers(joiner.need())
                ? context.random().nextInt(2)
                : (wanted + 1) / 2;
        chosen.addAll(context.peers.drawFrom(joiner.group(), members, context.random(), easy));
        if (hardOnes && !reach.equals(ENOUGH)) {
            chosen.addAll(context.peers.drawFrom(joiner.group(), members - chosen.size(), context.random(), fits));
        }
        chosen.addAll(context.peers.draw(wanted - chosen.size(), context.random(), easy));
        if (hardOnes && (!joiner.peer().starling || (few && (chosen.isEmpty() || context.setup.indexed())))) {
            chosen.addAll(context.peers.draw(wanted - chosen.size(), context.random(), fits));
        }
        for (KnownPeer peer : chosen) {
            pair(joiner, peer);
        }
    }

    /** A peer for whom there is no room is not left alone with that: it learns of others, and they of it. */
    void outplaced(KnownPeer peer) {
        GroupId group = peer.groups().isEmpty()
                ? new GroupId(SrpPacket.UNSET, SrpPacket.UNSET)
                : peer.groups().getLast();
        if (NatType.valid(peer.natBits)) {
            toSome(
                    new Joiner(peer, group, peer.natBits, peer.endpoint, SrpPacket.UNSET, 0, /* rendezvous= */ false),
                    any -> true,
                    SrpPacket.UNSET);
        }
    }

    /** Tells a peer and the joiner about each other. */
    private void pair(Joiner joiner, KnownPeer peer) {
        if (!share.take(1, context.now())) {
            context.reject(SrpRejection.RATE, "introductions");
            return;
        }
        KnownPeer joined = joiner.peer();
        made.put(
                pairKey(peer.id, joined.id),
                Boolean.TRUE,
                context.now() + 2 * context.config.timers().keepalive());
        boolean together = joined.isIn(joiner.group()) && peer.isIn(joiner.group());
        context.send(
                peer,
                intro(joiner, joined.id, joiner.natBits(), joiner.at(), joiner.need(), together),
                SendClass.CONTROL);
        context.send(
                joined,
                intro(joiner, peer.id, peer.natBits, peer.endpoint, SrpPacket.UNSET, together),
                SendClass.CONTROL);
    }

    private static Bytes pairKey(Bytes one, Bytes other) {
        return one.compareTo(other) < 0 ? Bytes.concat(one, other) : Bytes.concat(other, one);
    }

    private SrpPacket intro(Joiner joiner, Bytes about, int natBits, Endpoint at, Bytes need, boolean together) {
        SrpBody.Intro body =
                new SrpBody.Intro(about, context.selfId, joiner.rendezvous(), natBits, at.ip(), at.port(), null);
        SrpPacket packet = context.control(SrpType.INTRO, body)
                .clusterId(joiner.group().clusterId())
                .subclusterId(joiner.group().subclusterId())
                .hops(joiner.hops() + 1)
                .usr1(Bytes.utf8(Long.toString(context.epochMs())))
                .usr2(need)
                .usr4(together ? TOGETHER : SrpPacket.UNSET)
                .build();
        context.seenPackets.remember(
                packet.packetId(), context.now() + 2 * context.config.timers().keepalive());
        return packet;
    }

    /**
     * Whether an introduction is one to a member of the group that it names. The reference names the joiner's group in every
     * one, and means it in those by rendezvous only.
     */
    static boolean together(SrpPacket intro, SrpBody.Intro body, @Nullable KnownPeer introducer) {
        return (introducer != null && introducer.starling)
                ? intro.usr4().equals(TOGETHER)
                : Boolean.TRUE.equals(body.isRendezvous());
    }
}

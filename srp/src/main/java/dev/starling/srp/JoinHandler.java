package dev.starling.srp;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.srp.body.DecimalField;
import dev.starling.srp.body.JoinBuilder;
import dev.starling.srp.body.JoinText;
import dev.starling.srp.body.SrpBody;
import dev.starling.srp.group.GroupId;
import dev.starling.srp.peers.KnownPeer;
import dev.starling.tables.ExpiringMap;
import dev.starling.tables.RateTable;
import java.util.List;

/**
 * JOIN, INTRO and rendezvous (§7): announcing ourselves in our groups, and bringing together those who announce
 * themselves. Introductions are made only by the first hop, to endpoints that have proven themselves, and acted on only
 * when a connected peer makes them and more connections are wanted: control traffic does not grow with the network.
 */
final class JoinHandler {
    private static final long MS = 1_000_000L;
    private static final int CLUSTER_ID_LENGTH = 32;
    /** Connections to other than indexed peers from which a peer counts as settled and joins less often. */
    static final int SETTLED_DEGREE = 8;

    private static final int SETTLED_TICKS = 4;
    /** Who has had the same few neighbours for so long is in a small network, and joins half as often. */
    private static final int UNCHANGED_TICKS = 4;
    /** How often the join of a settled peer that knows few members of its group is relayed. */
    private static final int FAR_TICKS = 16;

    /** Joins of strangers that wait for the proof of their address. */
    private static final int WAITING = 256;

    private static final long WAITING_NS = 2000 * MS;
    /** Joins that one peer may make and relay a second: several times what a thousand peers starting at once need. */
    private static final int JOINS_PER_SECOND = 20;

    private static final int JOINS_AT_ONCE = 200;
    /** Joins soon after the start, while every introduction counts. */
    private static final long[] EARLY_NS = {30 * MS, 300 * MS, 1000 * MS, 3000 * MS, 7000 * MS};

    /** So many of them are for the peers next door, who most often know enough others. */
    private static final int NEAR_JOINS = 2;

    /** A join whose sender is asked to prove itself first. */
    private record Waiting(int socket, SrpPacket packet, SrpBody.Join join) {}

    private final SrpContext context;
    private final Contacts contacts;
    private final Multicast multicast;
    private final Traversal traversal;
    private final Bootstraps bootstraps;
    private final Introductions introductions;
    private final ExpiringMap<Endpoint, Waiting> waiting;
    private final RateTable<Bytes> rates;
    private int early = EARLY_NS.length;
    private long earlySinceNs;
    private long nextNs = Env.NEVER;
    private long clock;
    private int tick;
    private int neighbours;
    private int unchangedTicks;

    JoinHandler(
            SrpContext context, Contacts contacts, Multicast multicast, Traversal traversal, Bootstraps bootstraps) {
        this.bootstraps = bootstraps;
        this.context = context;
        this.contacts = contacts;
        this.multicast = multicast;
        this.traversal = traversal;
        introductions = new Introductions(context, contacts);
        waiting = new ExpiringMap<>(Math.max(WAITING, context.config.limits().peers()));
        rates = RateTable.perSecond(
                JOINS_PER_SECOND, JOINS_AT_ONCE, context.config.limits().peers());
    }

    long clock() {
        return clock;
    }

    void restoreClock(long value) {
        clock = Math.max(clock, SrpCodec.clock(value));
    }

    long deadlineNs() {
        return nextNs;
    }

    /** Announces ourselves now and a few times more, as when reachability or a group is new. */
    void soon() {
        early = 0;
        // Peers that begin together do not announce themselves together for ever.
        tick = context.random().nextInt(SETTLED_TICKS);
        earlySinceNs = context.now();
        nextNs = context.now() + EARLY_NS[0];
    }

    void tick() {
        if (context.now() < nextNs) {
            return;
        }
        if (!context.ready() || context.setup.indexed()) {
            nextNs = Env.NEVER;
            return;
        }
        boolean settled = seeksNone() || context.peers.neighbours() >= SETTLED_DEGREE;
        boolean isEarly = early < EARLY_NS.length;
        if (isEarly) {
            // A peer that wants no introductions announces itself once, to be known in its groups.
            early = seeksNone() ? EARLY_NS.length : early + 1;
        } else {
            tick++;
        }
        unchangedTicks = !isEarly && neighbours == context.peers.neighbours()
                ? Math.min(unchangedTicks + 1, UNCHANGED_TICKS)
                : 0;
        neighbours = context.peers.neighbours();
        int every = settled ? SETTLED_TICKS : neighbours > 0 && unchangedTicks == UNCHANGED_TICKS ? 2 : 1;
        boolean full = context.peers.neighbours() >= context.config.limits().degree();
        for (ClusterKeys keys : context.groups.keys()) {
            boolean seeks = contacts.memberships.seeks(Groups.idOf(keys));
            boolean first = isEarly && early <= NEAR_JOINS;
            // A group may be small for good, and members who come later search by themselves.
            boolean near = !seeksNone() && (isEarly ? first : settled && tick % FAR_TICKS != 0);
            if (isEarly ? first || seeks || !full : tick % every == 0) {
                join(keys, !seeks ? Introductions.ENOUGH : near ? Introductions.NEAR : SrpPacket.UNSET);
            }
        }
        nextNs = early < EARLY_NS.length
                ? earlySinceNs + EARLY_NS[early]
                : context.now() + jittered(context.config.timers().keepalive());
    }

    /** Gives back the memory of what is over. */
    void expire() {
        waiting.expire(context.now());
        rates.expire(context.now());
        introductions.expire();
    }

    /** Whether connections come only from what the user names and from peers that begin them. */
    private boolean seeksNone() {
        return context.config.limits().degree() == 0;
    }

    private long jittered(long period) {
        return period - period / 10 + context.random().nextLong(period / 10);
    }

    private void join(ClusterKeys keys, Bytes reach) {
        Endpoint own = context.publicEndpoint;
        if (own == null) {
            return;
        }
        SrpBody.Join body = new JoinBuilder(context.selfId, context.natBits, own)
                .group(keys.clusterId(), keys.subclusterId())
                .build();
        clock = SrpCodec.clock(clock + 1);
        SrpPacket packet = context.control(SrpType.JOIN, body)
                .clock(clock)
                .clusterId(keys.clusterId())
                .subclusterId(keys.subclusterId())
                .usr1(reach)
                .usr2(contacts.memberships.need(Groups.idOf(keys)))
                .usr4(context.mark())
                .build();
        context.seenPackets.remember(
                seenKey(packet, PacketIds.Verdict.VALID),
                context.now() + 2 * context.config.timers().keepalive());
        multicast.send(packet, List.of(), List.of());
    }

    void onJoin(int socket, Endpoint from, SrpPacket packet, SrpBody.Join join) {
        if (join.requesterPeerId().equals(context.selfId)) {
            context.reject(SrpRejection.SELF);
            return;
        }
        Long deadline = join.rendezvousDeadline();
        if (deadline != null && deadline < context.epochMs()) {
            context.reject(SrpRejection.STALE, "rendezvous deadline");
            return;
        }
        if (packet.clusterId().length() != CLUSTER_ID_LENGTH) {
            context.reject(SrpRejection.BAD_BODY, "cluster id of a join");
            return;
        }
        PacketIds.Verdict verdict = PacketIds.verify(packet, null);
        if (verdict == PacketIds.Verdict.INVALID) {
            context.reject(SrpRejection.BAD_ID, "join");
            return;
        }
        Bytes seen = seenKey(packet, verdict);
        if (context.seenPackets.contains(seen, context.now())) {
            context.reject(SrpRejection.DUPLICATE);
            return;
        }
        KnownPeer sender = context.peers.at(from);
        if (sender == null || !sender.direct()) {
            defer(socket, from, packet, join);
        } else if (rates.take(sender.id, 1, context.now())) {
            context.seenPackets.remember(
                    seen, context.now() + 2 * context.config.timers().keepalive());
            take(packet, join, sender);
        } else {
            context.reject(SrpRejection.RATE, "joins of " + from);
        }
    }

    /**
     * A join travels far and makes many send something, so it counts only from an address that has proven itself: a forged
     * one would be answered with a hundred times its bytes. Joiners are asked for the proof, relays have given it before.
     */
    private void defer(int socket, Endpoint from, SrpPacket packet, SrpBody.Join join) {
        if (packet.hops() > 1) {
            context.reject(SrpRejection.UNSOLICITED, "join relayed by a stranger");
            return;
        }
        waiting.put(from, new Waiting(socket, packet, join), context.now() + WAITING_NS);
        contacts.challenge(from, socket);
    }

    /** A peer has proven itself: its join counts now. */
    void connected(KnownPeer peer) {
        Waiting held = waiting.remove(peer.endpoint, context.now());
        if (held != null) {
            onJoin(held.socket(), peer.endpoint, held.packet(), held.join());
        }
    }

    /** There is no room for a peer any more. */
    void outplaced(KnownPeer peer) {
        introductions.outplaced(peer);
    }

    private void take(SrpPacket packet, SrpBody.Join join, KnownPeer sender) {
        GroupId group = Groups.idOf(packet);
        KnownPeer requester = context.peers.get(join.requesterPeerId());
        // An answer to a rendezvous names the group of the peer that it answers to.
        if (requester != null
                && join.rendezvousRequesterPeerId() == null
                && (requester == sender || context.groups.joined(group))) {
            contacts.memberships.announced(requester, group);
        }
        if (context.groups.joined(group)) {
            context.emit(new SrpEvent.Joined(packet.clusterId(), packet.subclusterId(), join.requesterPeerId()));
        }
        if (!credible(packet, join, sender)) {
            return;
        }
        replyToRendezvous(packet, join);
        boolean far =
                !packet.usr1().equals(Introductions.NEAR) && !packet.usr1().equals(Introductions.ENOUGH);
        if (introduce(packet, join, sender) && speaksForItself(packet, join, sender) && far) {
            relay(packet, join, sender.endpoint);
        }
    }

    /** Whether the rendezvous is none, or one that may be sent to: the relay that filled it in named its own address. */
    private boolean credible(SrpPacket packet, SrpBody.Join join, KnownPeer sender) {
        IpAddress address = join.rendezvousAddress();
        Integer port = join.rendezvousPort();
        if (address == null || port == null) {
            return true;
        }
        if (packet.hops() <= 2 && !address.equals(sender.endpoint.ip())) {
            context.reject(SrpRejection.BAD_ADDRESS, "rendezvous " + address);
            return false;
        }
        return context.dialable(new Endpoint(address, port), sender.endpoint);
    }

    /** Whether a joiner names the address that it has proven; relayed joins cannot be judged any more. */
    private boolean speaksForItself(SrpPacket packet, SrpBody.Join join, KnownPeer sender) {
        if (packet.hops() > 1 || join.address().equals(sender.endpoint.ip())) {
            return true;
        }
        context.reject(SrpRejection.BAD_ADDRESS, "join for " + join.address());
        return false;
    }

    /**
     * A join says the same each time, so its id is the same; only the clock tells one from the next. An id that cannot be
     * checked shuts out nothing but the same body.
     */
    private static Bytes seenKey(SrpPacket join, PacketIds.Verdict verdict) {
        Bytes id = verdict == PacketIds.Verdict.VALID ? join.packetId() : PacketIds.first(join.message());
        return Bytes.concat(id, DecimalField.of(join.clock()));
    }

    /** Far peers of the same cluster answer to the first public relay, which then introduces exactly those two. */
    private void replyToRendezvous(SrpPacket packet, SrpBody.Join join) {
        IpAddress address = join.rendezvousAddress();
        Integer port = join.rendezvousPort();
        Bytes rendezvousNode = join.rendezvousPeerId();
        Endpoint own = context.publicEndpoint;
        if (join.rendezvousDeadline() == null
                || rendezvousNode == null
                || context.setup.indexed()
                || seeksNone()
                || join.rendezvousRequesterPeerId() != null
                || !isWanted(packet)
                || address == null
                || port == null
                || own == null) {
            return;
        }
        SrpBody.Join body = new JoinBuilder(context.selfId, context.natBits, own)
                .rendezvousType(join.natType())
                .rendezvousRequesterPeerId(join.requesterPeerId())
                // The field that the reference forgets: without it the rendezvous node does nothing (§7 M).
                .rendezvousPeerId(rendezvousNode)
                .build();
        context.probe(
                new Endpoint(address, port),
                SrpMachine.MAIN,
                context.control(SrpType.JOIN, body)
                        .clock(packet.clock())
                        .clusterId(packet.clusterId())
                        .subclusterId(packet.subclusterId())
                        .usr4(context.mark())
                        .build());
    }

    /** A Starling peer's join travels in search of members of its group; a reference peer takes anybody of its cluster. */
    private boolean isWanted(SrpPacket join) {
        return (SrpContext.marked(join) && context.peers.neighbours() >= SETTLED_DEGREE)
                ? context.groups.joined(join)
                : context.groups.inCluster(join.clusterId());
    }

    /** Returns whether the join is to be relayed, too. */
    private boolean introduce(SrpPacket packet, SrpBody.Join join, KnownPeer sender) {
        Bytes wanted = join.rendezvousRequesterPeerId();
        if (wanted != null
                && join.rendezvousPeerId() != null
                && join.rendezvousPeerId().equals(context.selfId)) {
            KnownPeer requester = context.peers.get(wanted);
            if (requester != null && requester.direct()) {
                introductions.pair(packet, join, sender, requester);
            }
            return false;
        }
        // Beyond the first hop the sender is not the joiner, and nothing proves where the joiner is.
        if (packet.hops() <= Math.min(1, context.config.relay().joinIntroHops())) {
            introductions.toSome(packet, join, sender);
        }
        return true;
    }

    private void relay(SrpPacket packet, SrpBody.Join join, Endpoint from) {
        if (packet.hops()
                >= Math.min(SrpContext.HOPS_MAX, context.config.relay().joinRelayHops())) {
            tellFewMembers(packet, join, from);
            return;
        }
        if (introductions.areScarce()) {
            context.reject(SrpRejection.RATE, "joins to relay");
            // Next door to the joiner no rendezvous is filled in yet, to which they could answer.
            if (packet.hops() > 1) {
                tellFewMembers(packet, join, from);
            }
            return;
        }
        Endpoint own = context.publicEndpoint;
        SrpPacket onward = packet;
        if (packet.hops() == 1
                && context.natBits == NatType.UNRESTRICTED.bits()
                && join.rendezvousDeadline() == null
                && join.rendezvousRequesterPeerId() == null
                && own != null) {
            long deadline = context.epochMs() + context.config.timers().keepalive() / MS;
            // The text that the id was made over stays as it is, and only announcements are filled in.
            SrpPacket filled = packet.with()
                    .message(JoinText.fillIn(
                            packet.message(), own.ip(), own.port(), context.natBits, context.selfId, deadline))
                    .build();
            // A text with blanks cannot be rebuilt from what was filled in: nobody could verify it any more.
            if (PacketIds.verify(filled, null) == PacketIds.Verdict.VALID) {
                onward = filled;
            }
        }
        multicast.send(
                onward, List.of(from, new Endpoint(join.address(), join.port())), List.of(join.requesterPeerId()));
    }

    /**
     * The last peers that a join reaches may know members of a small group, whom it would miss in a large network: they get it,
     * too. Members of large groups find each other without.
     */
    private void tellFewMembers(SrpPacket packet, SrpBody.Join join, Endpoint from) {
        GroupId group = Groups.idOf(packet);
        if (packet.hops() < SrpContext.HOPS_MAX
                && !context.groups.joined(group)
                && context.peers.countIn(group) <= Memberships.COMPANIONS) {
            List<KnownPeer> members = context.peers.drawFrom(
                    group,
                    Memberships.COMPANIONS,
                    context.random(),
                    peer -> contacts.alive(peer)
                            && !peer.endpoint.equals(from)
                            && !peer.id.equals(join.requesterPeerId()));
            multicast.sendTo(packet, members);
        }
    }

    void onIntro(Endpoint from, SrpPacket packet, SrpBody.Intro intro) {
        KnownPeer introducer = context.peers.at(from);
        if (introducer == null || !introducer.direct()) {
            context.reject(SrpRejection.UNSOLICITED, "introduction by a stranger");
            return;
        }
        if (intro.requesterPeerId().equals(context.selfId)
                || intro.responderPeerId().equals(context.selfId)) {
            context.reject(SrpRejection.SELF);
            return;
        }
        if (context.seenPackets.contains(packet.packetId(), context.now())) {
            context.reject(SrpRejection.DUPLICATE);
            return;
        }
        context.seenPackets.remember(
                packet.packetId(), context.now() + context.config.timers().keepalive());
        if (packet.hops() >= SrpContext.HOPS_MAX) {
            context.reject(SrpRejection.HOPS);
            return;
        }
        if (olderThan(packet.usr1(), context.config.timers().keepalive() / MS)) {
            context.reject(SrpRejection.STALE, "introduction");
            return;
        }
        Endpoint to = new Endpoint(intro.address(), intro.port());
        if (!context.dialable(to, from)) {
            return;
        }
        bootstraps.heard(intro.requesterPeerId(), to, intro.natType(), from);
        KnownPeer known = context.peers.get(intro.requesterPeerId());
        if ((known != null && known.direct()) || traversal.attempting(intro.requesterPeerId())) {
            return;
        }
        GroupId group = Groups.idOf(packet);
        boolean companion =
                !seeksNone() && Introductions.together(packet, intro, introducer) && contacts.memberships.seeks(group);
        int wanted = !seeksNone() && contacts.memberships.needed(packet)
                ? 2 * context.config.limits().degreeMax()
                : context.config.limits().degree() + (companion ? Memberships.COMPANIONS : 0);
        if (context.peers.neighbours() >= wanted) {
            context.reject(SrpRejection.ENOUGH_PEERS, "degree");
            return;
        }
        traversal.introduced(intro.requesterPeerId(), to, intro.natType(), introducer, companion ? group : null);
    }

    /** Whether a decimal time in a user field lies too far back; unreadable values count as old. */
    private boolean olderThan(Bytes field, long ageMs) {
        Long time = DecimalField.parse(field);
        return time == null || time < context.epochMs() - ageMs;
    }
}

package dev.starling.internal.srp;

import static dev.starling.internal.core.util.Nanos.MS;

import dev.starling.config.SrpConfig;
import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.core.collections.ExpiringMap;
import dev.starling.internal.core.collections.RateTable;
import dev.starling.internal.srp.body.DecimalField;
import dev.starling.internal.srp.body.JoinBodyRewriter;
import dev.starling.internal.srp.body.JoinBuilder;
import dev.starling.internal.srp.body.SrpBody;
import dev.starling.internal.srp.group.GroupId;
import dev.starling.internal.srp.peers.KnownPeer;
import dev.starling.internal.srp.timing.SrpTiming;
import java.util.List;

/**
 * Handles JOIN, INTRO and rendezvous (§7): it introduces the peers that announce themselves, and acts on
 * introductions. Only the first hop makes introductions, and only for validated endpoints. A peer acts on an introduction
 * only if it comes from a connected peer and more connections are wanted. Control traffic therefore does not grow with
 * the size of the network.
 */
final class JoinHandler {
    private static final int CLUSTER_ID_LENGTH = 32;
    /**
     * The number of connections to non-indexed peers from which a peer counts as settled and sends JOINs less often.
     */
    static final int SETTLED_DEGREE = 8;

    /** The minimum capacity for JOINs that await the validation of their sender's address. */
    private static final int WAITING = 256;

    /**
     * The number of JOINs per second that one peer may originate or relay. This is several times what a thousand peers
     * need when they start at once.
     */
    private static final int JOINS_PER_SECOND = 20;

    private static final int JOINS_AT_ONCE = 200;

    /** A JOIN whose sender has a pending address challenge. */
    private record DeferredJoin(int socket, SrpPacket packet, SrpBody.Join join) {}

    private final SrpContext context;
    private final PingHandler pingHandler;
    private final Multicast multicast;
    private final NatTraversal traversal;
    private final BootstrapDialer bootstraps;
    private final Introducer intros;
    private final ExpiringMap<Endpoint, DeferredJoin> waiting;
    private final RateTable<Bytes> rates;

    JoinHandler(
            SrpContext context,
            PingHandler pingHandler,
            Multicast multicast,
            NatTraversal traversal,
            BootstrapDialer bootstraps) {
        this.bootstraps = bootstraps;
        this.context = context;
        this.pingHandler = pingHandler;
        this.multicast = multicast;
        this.traversal = traversal;
        intros = new Introducer(context, pingHandler);
        waiting = new ExpiringMap<>(Math.max(WAITING, context.config.limits().peers()));
        rates = RateTable.perSecond(
                JOINS_PER_SECOND, JOINS_AT_ONCE, context.config.limits().peers());
    }

    /** Removes expired state. */
    void expire() {
        waiting.expire(context.now());
        rates.expire(context.now());
        intros.expire();
    }

    void onJoin(int socket, Endpoint from, SrpPacket packet, SrpBody.Join join) {
        if (join.requesterPeerId().equals(context.selfId)) {
            context.reject(SrpRejection.SELF);
            return;
        }
        Long deadline = join.rendezvousDeadline();
        if (deadline != null && deadline < context.epochMsOf(from)) {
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
            process(packet, join, sender);
        } else {
            context.reject(SrpRejection.RATE, "joins of " + from);
            context.reached(SrpLimit.JOIN_RATE, JOINS_PER_SECOND);
        }
    }

    /**
     * Defers a JOIN from an unvalidated address and challenges its sender. A JOIN travels far and triggers many
     * responses, so a forged one would be amplified a hundredfold. A relayed JOIN is rejected instead, because a
     * legitimate relay is already validated.
     */
    private void defer(int socket, Endpoint from, SrpPacket packet, SrpBody.Join join) {
        if (packet.hops() > 1) {
            context.reject(SrpRejection.UNSOLICITED, "join relayed by an unconnected peer");
            return;
        }
        waiting.put(from, new DeferredJoin(socket, packet, join), context.now() + SrpTiming.PONG_OVERDUE_NS);
        pingHandler.challenge(from, socket);
    }

    /** Processes the deferred JOIN of a peer whose address is now validated. */
    void connected(KnownPeer peer) {
        DeferredJoin held = waiting.remove(peer.endpoint, context.now());
        if (held != null) {
            onJoin(held.socket(), peer.endpoint, held.packet(), held.join());
        }
    }

    /** Introduces a peer that has no slot here to other peers. */
    void onDisplaced(KnownPeer peer) {
        intros.onDisplaced(peer);
    }

    private void process(SrpPacket packet, SrpBody.Join join, KnownPeer sender) {
        GroupId group = JoinedGroups.idOf(packet);
        KnownPeer requester = context.peers.get(join.requesterPeerId());
        // A rendezvous reply names the group of the peer that it replies to.
        if (requester != null
                && join.rendezvousRequesterPeerId() == null
                && (requester == sender || context.groups.joined(group))) {
            pingHandler.memberships.announced(requester, group);
        }
        if (context.groups.joined(group)) {
            context.emit(new SrpEvent.Joined(packet.clusterId(), packet.subclusterId(), join.requesterPeerId()));
        }
        if (!hasValidRendezvous(packet, join, sender)) {
            return;
        }
        replyToRendezvous(packet, join);
        boolean far = !packet.usr1().equals(Introducer.NEAR) && !packet.usr1().equals(Introducer.ENOUGH);
        if (introduce(packet, join, sender) && announcesOwnAddress(packet, join, sender) && far) {
            relay(packet, join, sender.endpoint);
        }
    }

    /**
     * Returns whether a JOIN has no rendezvous or an acceptable one. The relay that added the rendezvous must have
     * named its own address.
     */
    private boolean hasValidRendezvous(SrpPacket packet, SrpBody.Join join, KnownPeer sender) {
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

    /** Returns whether a joiner announces its validated address. This cannot be checked for a relayed JOIN. */
    private boolean announcesOwnAddress(SrpPacket packet, SrpBody.Join join, KnownPeer sender) {
        if (packet.hops() > 1 || join.address().equals(sender.endpoint.ip())) {
            return true;
        }
        context.reject(SrpRejection.BAD_ADDRESS, "join for " + join.address());
        return false;
    }

    /**
     * Returns the key that detects duplicate JOINs. Successive JOINs of a peer have the same body and id and differ
     * only in their clock. If the id cannot be verified, the key is derived from the body, so that it suppresses only
     * an identical body.
     */
    static Bytes seenKey(SrpPacket join, PacketIds.Verdict verdict) {
        Bytes id = verdict == PacketIds.Verdict.VALID ? join.packetId() : PacketIds.first(join.message());
        return Bytes.concat(id, DecimalField.of(join.clock()));
    }

    /**
     * Replies to the rendezvous in a relayed JOIN. Distant peers of the same cluster reply to the first public relay,
     * which then introduces exactly these two peers.
     */
    private void replyToRendezvous(SrpPacket packet, SrpBody.Join join) {
        IpAddress address = join.rendezvousAddress();
        Integer port = join.rendezvousPort();
        Bytes rendezvousNode = join.rendezvousPeerId();
        Endpoint own = context.publicEndpoint;
        if (join.rendezvousDeadline() == null
                || rendezvousNode == null
                || context.setup.indexed()
                || context.seeksNone()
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
                // The reference implementation omits this field, without which the rendezvous peer does nothing (§7 M).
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

    /**
     * Returns whether to reply to a relayed JOIN. A Starling peer's JOIN searches for members of its group, while a
     * reference peer accepts any peer of its cluster.
     */
    private boolean isWanted(SrpPacket join) {
        return (SrpContext.isFromStarling(join) && context.peers.neighbours() >= SETTLED_DEGREE)
                ? context.groups.joined(join)
                : context.groups.inCluster(join.clusterId());
    }

    /** Makes the introductions for a JOIN, and returns whether the JOIN should also be relayed. */
    private boolean introduce(SrpPacket packet, SrpBody.Join join, KnownPeer sender) {
        Bytes wanted = join.rendezvousRequesterPeerId();
        if (wanted != null
                && join.rendezvousPeerId() != null
                && join.rendezvousPeerId().equals(context.selfId)) {
            KnownPeer requester = context.peers.get(wanted);
            if (requester != null && requester.direct()) {
                intros.pair(packet, join, sender, requester);
            }
            return false;
        }
        // Beyond the first hop the sender is not the joiner, so the joiner's address is not validated.
        if (packet.hops() <= Math.min(1, context.config.relay().joinIntroHops())) {
            intros.introduceToSome(packet, join, sender);
        }
        return true;
    }

    private void relay(SrpPacket packet, SrpBody.Join join, Endpoint from) {
        if (packet.hops()
                >= Math.min(SrpContext.HOPS_MAX, context.config.relay().joinRelayHops())) {
            forwardToSmallGroup(packet, join, from);
            return;
        }
        if (intros.isRationed()) {
            intros.reject("joins to relay");
            // At the first hop, the JOIN has no rendezvous yet to which the members could reply.
            if (packet.hops() > 1) {
                forwardToSmallGroup(packet, join, from);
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
            // Only an original announcement gets a rendezvous, and the text that its id covers is preserved.
            SrpPacket filled = packet.with()
                    .message(JoinBodyRewriter.addRendezvous(
                            packet.message(), own.ip(), own.port(), context.natBits, context.selfId, deadline))
                    .build();
            // A body with white space cannot be reconstructed after the change, so its id would no longer verify.
            if (PacketIds.verify(filled, null) == PacketIds.Verdict.VALID) {
                onward = filled;
            }
        }
        multicast.send(
                onward, List.of(from, new Endpoint(join.address(), join.port())), List.of(join.requesterPeerId()));
    }

    /**
     * Forwards a JOIN that has reached its hop limit to the known members of a small group, which it would otherwise
     * miss in a large network. Members of large groups find each other without this.
     */
    private void forwardToSmallGroup(SrpPacket packet, SrpBody.Join join, Endpoint from) {
        GroupId group = JoinedGroups.idOf(packet);
        if (packet.hops() < SrpContext.HOPS_MAX
                && !context.groups.joined(group)
                && context.peers.countIn(group) <= GroupMembership.MEMBERS_WANTED) {
            List<KnownPeer> members = context.peers.drawFrom(
                    group,
                    GroupMembership.MEMBERS_WANTED,
                    context.random(),
                    peer -> pingHandler.alive(peer)
                            && !peer.endpoint.equals(from)
                            && !peer.id.equals(join.requesterPeerId()));
            multicast.sendTo(packet, members);
        }
    }

    void onIntro(Endpoint from, SrpPacket packet, SrpBody.Intro intro) {
        KnownPeer introducer = context.peers.at(from);
        if (introducer == null || !introducer.direct()) {
            context.reject(SrpRejection.UNSOLICITED, "introduction by an unconnected peer");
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
        if (isBefore(
                packet.usr1(), context.epochMsOf(from) - context.config.timers().keepalive() / MS)) {
            context.reject(SrpRejection.STALE, "introduction");
            return;
        }
        Endpoint to = new Endpoint(intro.address(), intro.port());
        if (!context.dialable(to, from)) {
            return;
        }
        bootstraps.recordAddress(intro.requesterPeerId(), to, intro.natType(), from);
        KnownPeer known = context.peers.get(intro.requesterPeerId());
        if (known != null && known.direct()) {
            return;
        }
        GroupId group = JoinedGroups.idOf(packet);
        boolean companion = !context.seeksNone()
                && Introducer.isSameGroup(packet, intro, introducer)
                && pingHandler.memberships.seeks(group);
        NatTraversal.Introduction introduction = new NatTraversal.Introduction(
                intro.requesterPeerId(),
                to,
                intro.natType(),
                introducer.id,
                companion ? group : null,
                introducer.starling && packet.usr3().equals(Introducer.LISTS));
        if (context.peers.neighbours() < degreeFor(packet, companion)) {
            traversal.introduced(introduction);
        } else if (!traversal.proxyIfOnlyMember(introduction)) {
            context.reject(SrpRejection.ENOUGH_PEERS, "degree");
        }
    }

    /** Returns the number of neighbours from which an introduction no longer leads to a direct connection. */
    private int degreeFor(SrpPacket intro, boolean companion) {
        SrpConfig.Limits limits = context.config.limits();
        return !context.seeksNone() && pingHandler.memberships.needed(intro)
                ? 2 * limits.degreeMax()
                : limits.degree() + (companion ? GroupMembership.MEMBERS_WANTED : 0);
    }

    /** Returns whether the decimal timestamp in a user field is before the given time, or cannot be parsed. */
    private static boolean isBefore(Bytes field, long epochMs) {
        Long time = DecimalField.parse(field);
        return time == null || time < epochMs;
    }
}

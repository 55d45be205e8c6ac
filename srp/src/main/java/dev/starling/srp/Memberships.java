package dev.starling.srp;

import dev.starling.core.Bytes;
import dev.starling.srp.group.GroupId;
import dev.starling.srp.group.GroupMarks;
import dev.starling.srp.peers.KnownPeer;
import org.jspecify.annotations.Nullable;

/**
 * Which peer is in which group. New peers tell all of theirs with each ping and pong ({@link GroupMarks}), so that one that has left
 * is known to have left at its next heartbeat at the latest. Reference peers tell only by announcing themselves: they are
 * taken for members until they have not done so for a long time.
 */
final class Memberships {
    /** Members of an own group that are sought even when there are connections enough. */
    static final int COMPANIONS = 4;

    /** In usr2 of PING, JOIN and INTRO, which the reference ignores there: the peer that it is about has few connections. */
    static final Bytes FEW = Bytes.utf8("few");
    /** The same: it has enough, but few to members of the group that is named. */
    private static final Bytes FEW_MEMBERS = Bytes.utf8("few members");

    /** How long a peer that does not tell its groups counts as a member without a new join: twenty ticks. */
    private static final int UNTOLD_TICKS = 20;

    private final SrpContext context;

    Memberships(SrpContext context) {
        this.context = context;
    }

    /** Whether so few members of this own group are connected that more are wanted before others. */
    boolean seeks(GroupId group) {
        return context.groups.joined(group) && context.peers.countIn(group) < COMPANIONS;
    }

    /** What others are told of our need for connections, be it for the sake of a group. */
    Bytes need(@Nullable GroupId group) {
        if (context.config.limits().degree() == 0) {
            return SrpPacket.UNSET;
        }
        if (context.peers.neighbours() < JoinHandler.SETTLED_DEGREE) {
            return FEW;
        }
        return group != null && seeks(group) ? FEW_MEMBERS : SrpPacket.UNSET;
    }

    /**
     * Whether a ping, a join or an introduction is about a peer that needs us. It is let in where others are not: in a network
     * that has been up for a while everybody has enough, and a newcomer would find nobody.
     */
    boolean needed(SrpPacket packet) {
        // While all are new, all have few: equal limits make equal degrees then.
        boolean settled =
                context.now() - context.startedNs >= context.config.timers().keepalive();
        return settled
                && (lonely(packet)
                        || (packet.usr2().equals(FEW_MEMBERS) && context.groups.joined(Groups.idOf(packet))));
    }

    /** Whether a ping says that its sender has few connections. */
    static boolean lonely(SrpPacket ping) {
        return isFew(ping.usr2());
    }

    /** Whether a need is that of a peer with few connections. */
    static boolean isFew(Bytes need) {
        return need.equals(FEW);
    }

    /** Whether it is that of one with enough, but few in its group. */
    static boolean isFewMembers(Bytes need) {
        return need.equals(FEW_MEMBERS);
    }

    /** What an introduction says of the need that a join told. */
    static Bytes passedOn(SrpPacket join) {
        return join.usr2().equals(FEW) || join.usr2().equals(FEW_MEMBERS) ? join.usr2() : SrpPacket.UNSET;
    }

    /** Takes from a ping or pong of the peer's own making what it tells about its groups. */
    void told(KnownPeer peer, SrpPacket packet) {
        Bytes marks = packet.usr3();
        if (SrpContext.marked(packet) && GroupMarks.are(marks) && !marks.equals(peer.groupMarks)) {
            // Most neighbours are in the same groups as we are.
            peer.groupMarks = marks.equals(context.groupMarks()) ? context.groupMarks() : marks;
            for (GroupId group : peer.groups()) {
                if (group.isWhole() && !GroupMarks.hold(marks, group)) {
                    context.peers.goneFrom(peer, group);
                }
            }
            context.groups.ids().forEach(group -> seeIn(peer, group));
        }
        GroupId named = Groups.idOf(packet);
        if (SrpPacket.isSet(named.clusterId())) {
            context.peers.seenIn(peer, named, context.now());
        } else if (SrpPacket.isSet(named.subclusterId()) && !SrpPacket.isSet(marks)) {
            // Earlier versions of this stack leave out the cluster.
            context.groups.ids().stream()
                    .filter(group -> group.subclusterId().equals(named.subclusterId()))
                    .forEach(group -> context.peers.seenIn(peer, group, context.now()));
        }
    }

    /** The peer has announced itself in a group; an announcement that comes late does not undo that it has left. */
    void announced(KnownPeer peer, GroupId group) {
        if (!SrpPacket.isSet(peer.groupMarks) || GroupMarks.hold(peer.groupMarks, group)) {
            context.peers.seenIn(peer, group, context.now());
        }
    }

    /** A group has been joined: some of the connected peers have told before that they are in it. */
    void joined(GroupId group) {
        context.peers.all().forEach(peer -> seeIn(peer, group));
    }

    private void seeIn(KnownPeer peer, GroupId group) {
        if (SrpPacket.isSet(peer.groupMarks) && GroupMarks.hold(peer.groupMarks, group)) {
            context.peers.seenIn(peer, group, context.now());
        }
    }

    /** A peer that does not tell its groups counts as gone from them when its joins have stayed away. */
    void forgetUntold(KnownPeer peer) {
        if (SrpPacket.isSet(peer.groupMarks) || peer.groups().isEmpty()) {
            return;
        }
        long oldestNs = context.now() - UNTOLD_TICKS * context.config.timers().keepalive();
        for (GroupId group : peer.groups()) {
            if (peer.seenInNs(group) < oldestNs) {
                context.peers.goneFrom(peer, group);
            }
        }
    }
}

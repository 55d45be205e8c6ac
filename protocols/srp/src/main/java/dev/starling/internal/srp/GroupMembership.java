package dev.starling.internal.srp;

import dev.starling.core.Bytes;
import dev.starling.internal.srp.group.GroupBloomFilter;
import dev.starling.internal.srp.group.GroupId;
import dev.starling.internal.srp.group.GroupList;
import dev.starling.internal.srp.peers.GroupListExchange;
import dev.starling.internal.srp.peers.KnownPeer;
import dev.starling.internal.srp.peers.PeerTable;
import dev.starling.internal.srp.peers.PingExtension;
import dev.starling.internal.srp.sending.SendClass;
import dev.starling.internal.srp.sketch.SyncNote;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the groups of other peers. Starling peers send all their groups with each ping and pong ({@link GroupBloomFilter}),
 * or offer a list if they have many ({@link GroupListExchange}), so a departure is known by the next heartbeat at the latest. Reference peers reveal their groups only by announcing
 * themselves, and count as members until they have not done so for a long time.
 */
final class GroupMembership {
    /** The number of members of a joined group that are sought even if there are enough connections. */
    static final int MEMBERS_WANTED = 4;

    /**
     * In usr2 of PING, JOIN and INTRO, which the reference implementation ignores, states that the peer concerned has
     * few connections.
     */
    static final Bytes FEW = Bytes.utf8("few");
    /** In the same field, states that the peer has enough connections but few to members of the named group. */
    private static final Bytes FEW_MEMBERS = Bytes.utf8("few members");

    /** The number of ticks for which a peer that does not send its groups counts as a member without a new JOIN. */
    private static final int MEMBERSHIP_TICKS = 20;

    private final SrpContext context;
    final GroupListExchange lists;

    GroupMembership(SrpContext context) {
        this.context = context;
        lists = new GroupListExchange(
                context.peers, context.selfId, context.config.timers().keepalive(), new ListEnvironment());
    }

    /** Returns whether this group is joined and has so few connected members that more are wanted with priority. */
    boolean seeks(GroupId group) {
        return context.groups.joined(group) && context.peers.countIn(group) < MEMBERS_WANTED;
    }

    /** Returns whether this group is joined and has no connected member. */
    boolean lacksMembers(GroupId group) {
        return context.groups.joined(group) && context.peers.countIn(group) == 0;
    }

    /** Returns the usr2 value that states this peer's need for connections, optionally for a specific group. */
    Bytes need(@Nullable GroupId group) {
        if (context.seeksNone()) {
            return SrpPacket.UNSET;
        }
        if (context.peers.neighbours() < JoinHandler.SETTLED_DEGREE) {
            return FEW;
        }
        return group != null && seeks(group) ? FEW_MEMBERS : SrpPacket.UNSET;
    }

    /**
     * Returns whether a PING, JOIN or INTRO concerns a peer that needs a connection. Such a peer is accepted beyond the
     * usual limit, because in an established network all peers have enough connections and a new peer would find none.
     */
    boolean needed(SrpPacket packet) {
        // In a new network all peers have few connections, and equal limits then yield equal degrees.
        boolean settled =
                context.now() - context.startedNs >= context.config.timers().keepalive();
        return settled
                && (hasFewConnections(packet)
                        || (packet.usr2().equals(FEW_MEMBERS) && context.groups.joined(JoinedGroups.idOf(packet))));
    }

    /** Returns whether a ping states that its sender has few connections. */
    static boolean hasFewConnections(SrpPacket ping) {
        return isFew(ping.usr2());
    }

    /** Returns whether a usr2 value states that the peer has few connections. */
    static boolean isFew(Bytes need) {
        return need.equals(FEW);
    }

    /** Returns whether a usr2 value states that the peer has enough connections but few in its group. */
    static boolean isFewMembers(Bytes need) {
        return need.equals(FEW_MEMBERS);
    }

    /** Returns the need stated in a JOIN, for copying into an INTRO. */
    static Bytes needOf(SrpPacket join) {
        return join.usr2().equals(FEW) || join.usr2().equals(FEW_MEMBERS) ? join.usr2() : SrpPacket.UNSET;
    }

    /** Updates a peer's groups from a ping or pong that it created. */
    void update(KnownPeer peer, SrpPacket packet) {
        Bytes filter = packet.usr3();
        if (peer.direct() && SrpContext.isFromStarling(packet)) {
            updateList(peer, packet);
        }
        if (peer.groupList() == null
                && SrpContext.isFromStarling(packet)
                && GroupBloomFilter.isFilter(filter)
                && !filter.equals(peer.groupFilter)) {
            // Most neighbours are in the same groups as this peer, so share the filter instance.
            peer.groupFilter = filter.equals(context.groupFilter()) ? context.groupFilter() : filter;
            for (GroupId group : peer.groups()) {
                if (group.isComplete() && !GroupBloomFilter.contains(filter, group)) {
                    context.peers.removeFromGroup(peer, group);
                }
            }
            context.groups.ids().forEach(group -> addIfInFilter(peer, group));
        }
        GroupId named = JoinedGroups.idOf(packet);
        if (SrpPacket.isSet(named.clusterId())) {
            seenIn(peer, named);
        } else if (SrpPacket.isSet(named.subclusterId()) && !SrpPacket.isSet(filter)) {
            // Earlier Starling versions omit the cluster id.
            context.groups.ids().stream()
                    .filter(group -> group.subclusterId().equals(named.subclusterId()))
                    .forEach(group -> seenIn(peer, group));
        }
    }

    private void updateList(KnownPeer peer, SrpPacket packet) {
        PingExtension extension = PingExtension.decode(packet.usr1());
        if (extension != null && extension.has(PingExtension.GROUP_LIST)) {
            lists.onOffer(peer, PingExtension.digestOf(packet.usr1()));
        } else if (peer.groupList() != null && GroupBloomFilter.isFilter(packet.usr3())) {
            lists.forget(peer);
            peer.groupFilter = SrpPacket.UNSET;
        }
    }

    private void seenIn(KnownPeer peer, GroupId group) {
        GroupList list = peer.groupList();
        if (list != null) {
            lists.add(peer, list, group);
        } else if (!context.peers.seenIn(peer, group, context.now())) {
            context.reached(SrpLimit.GROUPS_OF_PEER, PeerTable.GROUPS_MAX);
        }
    }

    /** Records a peer's JOIN in a group, unless its Bloom filter shows that it has since left. */
    void announced(KnownPeer peer, GroupId group) {
        if (!peer.starling && context.groups.joined(group) && !peer.isIn(group)) {
            // A reference peer learns of this peer's membership only from a JOIN.
            context.groups.announceNext(group);
        }
        if (peer.groupList() != null
                || !SrpPacket.isSet(peer.groupFilter)
                || GroupBloomFilter.contains(peer.groupFilter, group)) {
            seenIn(peer, group);
        }
    }

    /** Handles a newly joined group by finding the peers whose Bloom filters already contain it. */
    void joined(GroupId group) {
        context.peers.all().forEach(peer -> addIfInFilter(peer, group));
    }

    private void addIfInFilter(KnownPeer peer, GroupId group) {
        if (peer.groupList() == null
                && SrpPacket.isSet(peer.groupFilter)
                && GroupBloomFilter.contains(peer.groupFilter, group)) {
            seenIn(peer, group);
        }
    }

    /** Expires the memberships of a peer that does not send its groups and whose JOINs have stopped. */
    void expireMemberships(KnownPeer peer) {
        if (SrpPacket.isSet(peer.groupFilter) || peer.groups().isEmpty()) {
            return;
        }
        long oldestNs =
                context.now() - MEMBERSHIP_TICKS * context.config.timers().keepalive();
        for (GroupId group : peer.groups()) {
            if (peer.seenInNs(group) < oldestNs) {
                context.peers.removeFromGroup(peer, group);
            }
        }
    }

    /** Connects the exchange of lists to this peer. */
    private final class ListEnvironment implements GroupListExchange.Environment {
        @Override
        public long now() {
            return context.now();
        }

        @Override
        public GroupList ownList() {
            return context.groups.list();
        }

        @Override
        public boolean isNeededMember(KnownPeer peer) {
            return context.groups.ids().stream()
                    .anyMatch(group -> peer.isIn(group) && context.peers.countIn(group) <= MEMBERS_WANTED);
        }

        @Override
        public void send(KnownPeer to, SyncNote note) {
            context.send(to, note, SendClass.CONTROL);
        }

        @Override
        public void listTooLong() {
            context.reached(SrpLimit.GROUPS_OF_PEER, GroupList.GROUPS_MAX);
        }

        @Override
        public void tableFull() {
            context.reached(SrpLimit.MEMBERSHIPS, context.peers.listedMax());
        }
    }
}

package dev.starling.internal.srp;

import static dev.starling.internal.core.util.Nanos.MS;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.internal.srp.body.JoinBuilder;
import dev.starling.internal.srp.body.SrpBody;
import dev.starling.internal.srp.group.GroupId;
import dev.starling.internal.srp.group.MemberSearch;
import dev.starling.internal.srp.peers.KnownPeer;
import dev.starling.internal.srp.peers.PeerTable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends this peer's JOINs (§7). A round announces at most {@value JoinedGroups#PER_ROUND} groups, so its cost does not grow with their
 * number. A peer with more groups announces them in turn, and relies on its list and on {@link MemberSearch} (§22).
 */
final class GroupAnnouncer {
    private static final int SETTLED_TICKS = 4;
    /**
     * The number of ticks with the same small number of neighbours after which a peer assumes a small network and sends
     * JOINs half as often.
     */
    private static final int UNCHANGED_TICKS = 4;
    /** The interval, in ticks, between relayed JOINs of a settled peer that knows few members of its group. */
    private static final int FAR_TICKS = 16;

    /** The times of the first JOINs after the start, while introductions are most needed. */
    private static final long[] EARLY_NS = {30 * MS, 300 * MS, 1000 * MS, 3000 * MS, 7000 * MS};

    /** The number of initial JOINs that go only to direct neighbours, which usually know enough other peers. */
    private static final int NEAR_JOINS = 2;

    /** The number of bootstrap peers that a search asks at a time. */
    private static final int ASKED_MAX = 3;

    private final SrpContext context;
    private final PingHandler pingHandler;
    private final Multicast multicast;
    /** Null until the first search, which most peers never need. */
    private @Nullable MemberSearch search;

    private int early = EARLY_NS.length;
    private long earlySinceNs;
    private long nextNs = Env.NEVER;
    private long clock;
    private int tick;
    private int neighbours;
    private int unchangedTicks;
    private boolean lostIndexedPeer;

    GroupAnnouncer(SrpContext context, PingHandler pingHandler, Multicast multicast) {
        this.context = context;
        this.pingHandler = pingHandler;
        this.multicast = multicast;
    }

    long clock() {
        return clock;
    }

    void restoreClock(long value) {
        clock = Math.max(clock, SrpCodec.clock(value));
    }

    long deadlineNs() {
        return Math.min(nextNs, search == null ? Env.NEVER : search.deadlineNs());
    }

    /** Announces the groups after the local NAT type or public endpoint was detected. */
    void reachable() {
        scheduleEarlyJoins();
        if (context.groups.isListed()) {
            context.groups.ids().forEach(group -> search(group, /* far= */ true));
        }
    }

    /** Announces a group that was just joined. */
    void joined(GroupId group) {
        if (!context.groups.isListed() || early == EARLY_NS.length) {
            scheduleEarlyJoins();
        }
        if (context.groups.ids().size() == JoinedGroups.PER_ROUND + 1) {
            // The earlier groups may now miss some of their early JOINs.
            context.groups.ids().forEach(each -> search(each, /* far= */ true));
        } else if (context.groups.isListed()) {
            search(group, /* far= */ true);
        }
    }

    /** Asks an indexed peer for members, unless this peer's early JOINs have done so. */
    void connected(KnownPeer peer) {
        if (peer.indexed && (lostIndexedPeer || context.groups.isListed())) {
            context.groups.ids().forEach(group -> search(group, /* far= */ false));
        }
    }

    /** Searches for the groups that lose their last member with this peer. */
    void disconnecting(KnownPeer peer) {
        lostIndexedPeer |= peer.indexed;
        if (context.groups.isListed()) {
            context.groups.ids().stream().filter(peer::isIn).forEach(group -> search(group, /* far= */ false));
        }
    }

    private void search(GroupId group, boolean far) {
        if (context.ready() && !context.setup.indexed() && !context.seeksNone()) {
            search = search == null ? new MemberSearch() : search;
            search.start(group, far, context.now());
        }
    }

    private void scheduleEarlyJoins() {
        early = 0;
        // A random phase desynchronizes peers that start together.
        tick = context.random().nextInt(SETTLED_TICKS);
        earlySinceNs = context.now();
        nextNs = context.now() + EARLY_NS[0];
    }

    void tick() {
        if (search != null) {
            search.tick(
                    context.now(),
                    pingHandler.memberships::lacksMembers,
                    this::askForMembers,
                    group -> announce(group, SrpPacket.UNSET));
        }
        if (context.now() < nextNs) {
            return;
        }
        if (!context.ready() || context.setup.indexed()) {
            nextNs = Env.NEVER;
            return;
        }
        boolean settled = context.seeksNone() || context.peers.neighbours() >= JoinHandler.SETTLED_DEGREE;
        boolean isEarly = early < EARLY_NS.length;
        if (isEarly) {
            // A peer that wants no introductions announces itself once, so that its groups know it.
            early = context.seeksNone() ? EARLY_NS.length : early + 1;
        } else {
            tick++;
        }
        unchangedTicks = !isEarly && neighbours == context.peers.neighbours()
                ? Math.min(unchangedTicks + 1, UNCHANGED_TICKS)
                : 0;
        neighbours = context.peers.neighbours();
        int every = settled ? SETTLED_TICKS : neighbours > 0 && unchangedTicks == UNCHANGED_TICKS ? 2 : 1;
        if (isEarly || tick % every == 0) {
            round(isEarly, settled);
        }
        nextNs = early < EARLY_NS.length
                ? earlySinceNs + EARLY_NS[early]
                : context.now() + jittered(context.config.timers().keepalive());
    }

    private void round(boolean isEarly, boolean settled) {
        boolean first = isEarly && early <= NEAR_JOINS;
        boolean full = neighbours >= context.config.limits().degree();
        // Relay JOINs rarely, because a group may stay small and later members search on their own.
        boolean near = !context.seeksNone() && (isEarly ? first : settled && tick % FAR_TICKS != 0);
        List<GroupId> groups = new ArrayList<>(context.groups.nextRound(/* advance= */ !isEarly));
        if (context.groups.isListed()) {
            Collections.rotate(groups, context.random().nextInt(groups.size()));
        }
        boolean maySeek = true;
        for (GroupId group : groups) {
            boolean seeks = maySeek && pingHandler.memberships.seeks(group);
            if (!isEarly || first || seeks || !full) {
                announce(group, !seeks ? Introducer.ENOUGH : near ? Introducer.NEAR : SrpPacket.UNSET);
            }
            // Relaying and introductions are most of a JOIN's cost, so a peer with a list asks for them once per round.
            maySeek &= !(seeks && context.groups.isListed());
        }
    }

    private long jittered(long period) {
        return period - period / 10 + context.random().nextLong(period / 10);
    }

    private void announce(GroupId group, Bytes reach) {
        SrpPacket join = join(group, reach);
        if (join != null) {
            multicast.send(join, List.of(), List.of());
        }
    }

    /** Asks the indexed and configured peers, or some neighbours if there is none, to introduce members of a group. */
    private void askForMembers(GroupId group) {
        SrpPacket join = join(group, Introducer.NEAR);
        if (join == null) {
            return;
        }
        SrpPacket request = join.with().usr3(Introducer.MEMBERS_ONLY).build();
        List<KnownPeer> asked = context.peers.where(
                peer -> pingHandler.alive(peer) && (peer.indexed || context.budget.isTrusted(peer.endpoint)));
        if (asked.isEmpty()) {
            multicast.send(request, List.of(), List.of());
        } else {
            multicast.sendTo(request, PeerTable.sample(asked, ASKED_MAX, context.random()));
        }
    }

    /** Builds the next JOIN, or returns null if the public endpoint is unknown. */
    private @Nullable SrpPacket join(GroupId group, Bytes reach) {
        Endpoint own = context.publicEndpoint;
        if (own == null) {
            return null;
        }
        SrpBody.Join body = new JoinBuilder(context.selfId, context.natBits, own)
                .group(group.clusterId(), group.subclusterId())
                .build();
        clock = SrpCodec.clock(clock + 1);
        SrpPacket packet = context.control(SrpType.JOIN, body)
                .clock(clock)
                .clusterId(group.clusterId())
                .subclusterId(group.subclusterId())
                .usr1(reach)
                .usr2(pingHandler.memberships.need(reach.equals(Introducer.ENOUGH) ? null : group))
                .usr4(context.mark())
                .build();
        context.seenPackets.remember(
                JoinHandler.seenKey(packet, PacketIds.Verdict.VALID),
                context.now() + 2 * context.config.timers().keepalive());
        return packet;
    }
}

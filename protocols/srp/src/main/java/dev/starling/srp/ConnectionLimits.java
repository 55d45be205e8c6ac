package dev.starling.srp;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.srp.peers.KnownPeer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Decides which connections are refused, and which peer leaves a full table (§7, §16). Configured peers are never refused or evicted. */
final class ConnectionLimits {
    /** The divisor of the connection limit that gives the share of one network; it may hold at most half. */
    private static final int NETWORK_SHARE = 2;

    private final SrpContext context;
    private final GroupMembership memberships;

    ConnectionLimits(SrpContext context, GroupMembership memberships) {
        this.context = context;
        this.memberships = memberships;
    }

    /**
     * Returns whether to refuse a connection from a peer that understands refusals. The limit is higher for peers
     * behind hard NATs, which can reach few others, for peers with few connections, and for the first members of a
     * joined group.
     *
     * @param challenged the number of peers with a pending challenge, which count as connected
     */
    boolean refuses(Endpoint from, SrpPacket ping, int natOfNewcomer, int challenged) {
        if (context.setup.indexed() || context.budget.isTrusted(from)) {
            return false;
        }
        int max = context.config.limits().degreeMax();
        if (memberships.needed(ping)) {
            max *= 2;
        } else if (NatType.hard(natOfNewcomer)) {
            max += max / 2;
        }
        if (memberships.seeks(JoinedGroups.idOf(ping))) {
            max += GroupMembership.MEMBERS_WANTED;
        }
        return context.peers.neighbours() + challenged >= max || isNetworkFull(from, max / NETWORK_SHARE);
    }

    /** Returns whether the endpoint's network already has the given number of connections. The local network is exempt. */
    private boolean isNetworkFull(Endpoint at, int slots) {
        return context.peers.inNetworkOf(at.ip()) >= slots && !isOwn(at.ip().prefix());
    }

    private boolean isOwn(IpAddress prefix) {
        Endpoint local = context.mainLocal;
        Endpoint seen = context.publicEndpoint;
        return (local != null && local.ip().prefix().equals(prefix))
                || (seen != null && seen.ip().prefix().equals(prefix));
    }

    /**
     * Returns the peer that leaves a full table for one at this endpoint, or null. A peer that is not directly connected goes first, and
     * a proxied member of a joined group last among those. Next is the oldest peer of a network that exceeds its share. Finally, the oldest
     * peer leaves for a configured peer, and at an indexed peer, which exists to serve new peers, for any other.
     *
     * @param proven whether the newcomer's address is validated; otherwise it displaces neither a validated peer nor a member
     */
    @Nullable
    KnownPeer evictionFor(Endpoint at, boolean proven) {
        Predicate<KnownPeer> configured = peer -> context.budget.isTrusted(peer.endpoint);
        KnownPeer leaving = context.peers.idlest(configured.or(peer -> peer.groupList() != null));
        if (leaving != null || !proven) {
            return leaving;
        }
        leaving = context.peers.idlest(configured);
        if (leaving == null) {
            leaving = context.peers.evictionCandidate(at.ip(), configured);
        }
        if (leaving == null && (context.setup.indexed() || context.budget.isTrusted(at))) {
            leaving = context.peers.longestKnown(configured.negate());
        }
        return leaving;
    }
}

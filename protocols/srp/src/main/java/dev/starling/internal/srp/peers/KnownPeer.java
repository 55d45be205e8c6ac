package dev.starling.internal.srp.peers;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.internal.srp.group.GroupBloomFilter;
import dev.starling.internal.srp.group.GroupId;
import dev.starling.internal.srp.group.GroupList;
import dev.starling.internal.srp.summary.ComparisonState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The mutable state that this peer holds for another peer. It is an entry of the {@link PeerTable}. */
public final class KnownPeer {
    /** The value of {@link #clockMs} while it is unknown, which is earlier than any real clock. */
    public static final long NO_CLOCK = Long.MIN_VALUE / 2;

    /**
     * The idle heartbeat period in sixteenths of the normal one: 25 s for a heartbeat of 15 s. Some routers drop a NAT
     * mapping after 30 s.
     */
    private static final int IDLE_SIXTEENTHS = 27;

    private static final Bytes NO_FILTER = Bytes.of((byte) 0);

    /** The path on which a peer is reached. */
    public enum State {
        /** The peer is known or has been pinged, but is not connected. */
        KNOWN,
        /** The peer is reached through the peer that introduced it. */
        PROXIED,
        /** The peer has responded from {@link #endpoint}. */
        DIRECT
    }

    public final Bytes id;
    public Endpoint endpoint;
    /** The local socket that reaches the peer; initially the main socket. */
    public int socket;

    /**
     * A second validated endpoint, while it is unclear whether the peer is still at {@link #endpoint}. Packets are sent
     * to both.
     */
    @Nullable
    public Endpoint newEndpoint;

    public State state = State.KNOWN;
    public int natBits;
    public boolean indexed;
    /** Whether the peer supports Starling's extensions, as shown by the marker in its packets. */
    public boolean starling;

    @Nullable
    public Bytes proxyId;

    /** The time at which a datagram last arrived from the peer, or {@link Long#MIN_VALUE} if none has. */
    public long lastReceivedNs = Long.MIN_VALUE;

    public long sentNs = Long.MIN_VALUE;
    /**
     * The time at which the peer last echoed an unpredictable value from {@link #endpoint}. All other traffic may be
     * spoofed.
     */
    public long validatedNs = Long.MIN_VALUE;
    /** The time at which the peer became {@link State#DIRECT}. */
    public long directNs;
    /** The time at which the peer was last sent a heartbeat. */
    public long lastHeartbeatNs = Long.MIN_VALUE;
    /** The time of the peer's last plain ping. The next field is the heartbeat interval derived from those pings. */
    public long plainPingNs = Long.MIN_VALUE;

    public long heartbeatNs;
    public long syncedNs = Long.MIN_VALUE;
    /** The time until which packets from the peer may be responses to local summaries. */
    public long syncAnswersUntilNs = Long.MIN_VALUE;

    /**
     * The number of packets sent since the peer was last heard. The next two fields hold when it was heard and when the
     * count last grew, which starts the response timeout.
     */
    public int sentSinceHeard;

    public long unheardFromNs = Long.MIN_VALUE;
    public long responseRequestedNs = Long.MIN_VALUE;

    /** The RTT of the last heartbeat, or 0 while it is unknown. */
    public long roundTripNs;

    /** The number of datagrams received from the peer, which is reported to it for loss detection. It wraps around. */
    public int received;

    /** The time by which the peer's wall clock was behind the local one in its last ping. It is never negative. */
    public long clockLagMs;

    /** The peer's wall clock in its last ping, less the local monotonic time. */
    public long clockMs = NO_CLOCK;

    /** The number of packets in the peer's cache, as last reported. */
    public long packets;

    /** Whether the peer's cache has had to evict packets. */
    public boolean full;

    /** Whether the peer writes its cache to a store. */
    public boolean stores;

    /** The state of the cache comparison with the peer. */
    public final ComparisonState comparison = new ComparisonState();

    /** The token that the peer has issued for notes sent to it, or 0 if it does not support notes. */
    public long token;

    /** The level of the peer's identity proof. The next field counts the proof requests since it connected. */
    public IdentityProof proof = IdentityProof.NONE;

    public int proofsAsked;

    /** Whether the peer chooses its feeders and therefore wants no randomly forwarded packets. */
    public boolean choosesFeeders;

    /** The time until which the peer is not selected as a feeder, because it failed as one. */
    public long feederBackoffUntilNs = Long.MIN_VALUE;

    /** Whether the peer last reported that it has few connections. */
    public boolean hasFewConnections;

    /** The number of consecutive unanswered heartbeats. */
    public int unanswered;

    /** The peer's last Bloom filter of groups ({@link GroupBloomFilter}), which is unset if it sends no filter. */
    public Bytes groupFilter = NO_FILTER;

    /** The peer's list of groups, which replaces its filter and {@link #groups}, or null if it has none. */
    @Nullable
    GroupList groupList;

    /** The digest of the list when it was last fetched. */
    public long groupListDigest = GroupList.NO_DIGEST;

    /** The peer's network, or null if it is not directly connected or has a loopback or private address. */
    PeerTable.@Nullable Network network;

    /** The groups in which the peer has been seen, oldest first. The next field holds when it was last seen in each. */
    private List<GroupId> groups = List.of();

    private long[] seenInNs = {};

    public KnownPeer(Bytes id, Endpoint endpoint) {
        this.id = id;
        this.endpoint = endpoint;
    }

    public boolean direct() {
        return state == State.DIRECT;
    }

    /** Returns whether the peer supports notes. */
    public boolean supportsNotes() {
        return token != 0;
    }

    public boolean connected() {
        return state != State.KNOWN;
    }

    public boolean heardSince(long ns) {
        return lastReceivedNs != Long.MIN_VALUE && lastReceivedNs >= ns;
    }

    /**
     * Adapts the heartbeat interval to a reference peer's pings, because it drops a peer that is silent for one of its
     * own periods (§4 M).
     */
    public void learnInterval(long now, long usualNs) {
        if (plainPingNs != Long.MIN_VALUE) {
            long wanted = Math.clamp((now - plainPingNs) * 2 / 5, SECOND, usualNs);
            heartbeatNs = heartbeatNs == 0 ? wanted : Math.min(heartbeatNs, wanted);
        }
        plainPingNs = now;
    }

    /**
     * Returns the silence after which the peer is sent a heartbeat. When the network is idle, this is as long as NAT
     * mappings allow. One exchange refreshes both directions, so the two peers alternate, because each must revalidate
     * its address periodically.
     */
    public long period(long usualNs, boolean idle, Bytes selfId) {
        if (!idle) {
            return heartbeatNs == 0 ? usualNs : heartbeatNs;
        }
        int turn = validatedNs < lastReceivedNs ? 0 : selfId.compareTo(id) < 0 ? 2 : 3;
        return usualNs * (IDLE_SIXTEENTHS + turn) / 16;
    }

    /** Returns an immutable list of the groups in which the peer has been seen, oldest first. */
    public List<GroupId> groups() {
        return groups;
    }

    public @Nullable GroupList groupList() {
        return groupList;
    }

    /** Returns the time at which the peer was last seen in one of its {@link #groups}. */
    public long seenInNs(GroupId group) {
        return seenInNs[groups.indexOf(group)];
    }

    /** Records that the peer was seen in a group, and returns whether the group is new. */
    boolean seenIn(GroupId group, long nowNs) {
        int index = groups.indexOf(group);
        if (index >= 0) {
            seenInNs[index] = nowNs;
            return false;
        }
        List<GroupId> more = new ArrayList<>(groups);
        more.add(group);
        groups = List.copyOf(more);
        seenInNs = Arrays.copyOf(seenInNs, groups.size());
        seenInNs[seenInNs.length - 1] = nowNs;
        return true;
    }

    /** Removes a group, and returns whether the peer was in it. */
    boolean removeGroup(GroupId group) {
        int index = groups.indexOf(group);
        if (index >= 0) {
            List<GroupId> fewer = new ArrayList<>(groups);
            fewer.remove(index);
            groups = List.copyOf(fewer);
            System.arraycopy(seenInNs, index + 1, seenInNs, index, groups.size() - index);
        }
        return index >= 0;
    }

    /** Returns whether the peer's list contains this group, or else whether the peer has been seen in it or its filter contains it. */
    public boolean isIn(GroupId group) {
        if (groupList != null) {
            return groupList.contains(group.tag());
        }
        return groups.contains(group)
                || (!groupFilter.isZero() && group.isComplete() && GroupBloomFilter.contains(groupFilter, group));
    }

    /** Returns whether the peer has been seen in any group with this cluster id or subcluster id. */
    public boolean isIn(Bytes clusterOrSubcluster) {
        if (clusterOrSubcluster.isZero()) {
            return false;
        }
        for (GroupId group : groups) {
            if (group.clusterId().equals(clusterOrSubcluster)
                    || group.subclusterId().equals(clusterOrSubcluster)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public String toString() {
        return id + "@" + endpoint + " " + state;
    }
}

package dev.starling.srp.peers;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.srp.group.GroupId;
import dev.starling.srp.group.GroupMarks;
import dev.starling.srp.summary.Comparison;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What this peer knows of another one. Mutable; lives in the {@link PeerTable}. */
public final class KnownPeer {
    private static final long SECOND = 1_000_000_000L;
    /** 25 s of a heartbeat of 15; some routers forget after 30. */
    private static final int CALM_SIXTEENTHS = 27;

    private static final Bytes UNTOLD = Bytes.of((byte) 0);

    /** How it is reached. */
    public enum State {
        /** Heard of, or asked for a sign of life. */
        KNOWN,
        /** Reached through the peer that introduced it. */
        PROXIED,
        /** Has answered from {@link #endpoint}. */
        DIRECT
    }

    public final Bytes id;
    public Endpoint endpoint;
    /** The local socket that reaches it; at first the main one. */
    public int socket;

    /** Where it has proven to be as well, while it is not known whether it is still at {@link #endpoint}; what it is sent goes to both. */
    @Nullable
    public Endpoint elsewhere;

    public State state = State.KNOWN;
    public int natBits;
    public boolean indexed;
    /** Whether it speaks our extensions: set by the marker in its pings, pongs and joins. */
    public boolean starling;

    @Nullable
    public Bytes proxyId;

    /** Last sign of life, {@link Long#MIN_VALUE} for never. */
    public long heardNs = Long.MIN_VALUE;

    public long sentNs = Long.MIN_VALUE;
    /** When it last returned an unpredictable value from {@link #endpoint}; anything else may be forged. */
    public long provenNs = Long.MIN_VALUE;
    /** Since when it is {@link State#DIRECT}. */
    public long directNs;
    /** When it was last asked for that. */
    public long beatNs = Long.MIN_VALUE;
    /** When it last sent a plain ping, and how often it wants to hear from us. */
    public long plainPingNs = Long.MIN_VALUE;

    public long heartbeatNs;
    public long syncedNs = Long.MIN_VALUE;
    /** Until when packets from it may be answers to our own summaries. */
    public long syncAnswersUntilNs = Long.MIN_VALUE;

    /** Packets sent since it was heard, when that was, and when it was asked for a word. */
    public int unheard;

    public long unheardFromNs = Long.MIN_VALUE;
    public long wordAskedNs = Long.MIN_VALUE;

    /** How long its last heartbeat has taken; 0 while unknown. */
    public long roundTripNs;

    /** Datagrams that have come from it, for it to learn what is lost; wraps around. */
    public int received;

    /** How many its cache has, as it said last. */
    public long packets;

    /** Whether it has had to evict some. */
    public boolean full;

    /** The comparison of its cache with ours. */
    public final Comparison comparison = new Comparison();

    /** What our notes to it begin with, as it has told; 0 for a peer that takes none. */
    public long token;

    /** How far it has shown that its id is its own, and how often it was asked for that since it is connected. */
    public Proof proof = Proof.NONE;

    public int proofsAsked;

    /** Whether it chooses who passes packets to it, and so wants none at random. */
    public boolean choosesFeeders;

    /** Until when it is not asked to be a feeder, having failed as one. */
    public long shunnedUntilNs = Long.MIN_VALUE;

    /** Whether it said last that it has few connections. */
    public boolean lonely;

    /** Heartbeats in a row without an answer. */
    public int unanswered;

    /** What it last told of its groups ({@link GroupMarks}); unset for peers that tell nothing. */
    public Bytes groupMarks = UNTOLD;

    /** Where it is, among connected peers; null while it is not connected. */
    PeerTable.@Nullable Network network;

    /** The groups in which it has shown itself, and when it last did, the longest known first. */
    private List<GroupId> groups = List.of();

    private long[] seenInNs = {};

    public KnownPeer(Bytes id, Endpoint endpoint) {
        this.id = id;
        this.endpoint = endpoint;
    }

    public boolean direct() {
        return state == State.DIRECT;
    }

    /** Whether it understands notes. */
    public boolean takesNotes() {
        return token != 0;
    }

    public boolean connected() {
        return state != State.KNOWN;
    }

    public boolean heardSince(long ns) {
        return heardNs != Long.MIN_VALUE && heardNs >= ns;
    }

    /** A reference peer drops a peer that is silent for one of its own periods: keep ahead of it (§4 M). */
    public void learnInterval(long now, long usualNs) {
        if (plainPingNs != Long.MIN_VALUE) {
            long wanted = Math.clamp((now - plainPingNs) * 2 / 5, SECOND, usualNs);
            heartbeatNs = heartbeatNs == 0 ? wanted : Math.min(heartbeatNs, wanted);
        }
        plainPingNs = now;
    }

    /**
     * After how long it is asked for a sign of life. While nobody publishes it is left alone as long as routers keep their doors open. One exchange is enough for
     * two, so they take turns, as both have to prove now and then where they are.
     */
    public long period(long usualNs, boolean calm, Bytes selfId) {
        if (!calm) {
            return heartbeatNs == 0 ? usualNs : heartbeatNs;
        }
        int turn = provenNs < heardNs ? 0 : selfId.compareTo(id) < 0 ? 2 : 3;
        return usualNs * (CALM_SIXTEENTHS + turn) / 16;
    }

    /** Those in which it has shown itself, the longest known first; the list does not change. */
    public List<GroupId> groups() {
        return groups;
    }

    /** When it last showed itself in one of its {@link #groups}. */
    public long seenInNs(GroupId group) {
        return seenInNs[groups.indexOf(group)];
    }

    /** Returns whether that is new. */
    boolean seenIn(GroupId group, long nowNs) {
        int place = groups.indexOf(group);
        if (place >= 0) {
            seenInNs[place] = nowNs;
            return false;
        }
        List<GroupId> more = new ArrayList<>(groups);
        more.add(group);
        groups = List.copyOf(more);
        seenInNs = Arrays.copyOf(seenInNs, groups.size());
        seenInNs[seenInNs.length - 1] = nowNs;
        return true;
    }

    /** Returns whether it was in it. */
    boolean goneFrom(GroupId group) {
        int place = groups.indexOf(group);
        if (place >= 0) {
            List<GroupId> fewer = new ArrayList<>(groups);
            fewer.remove(place);
            groups = List.copyOf(fewer);
            System.arraycopy(seenInNs, place + 1, seenInNs, place, groups.size() - place);
        }
        return place >= 0;
    }

    /** Whether it is in this group, as far as it has told. */
    public boolean isIn(GroupId group) {
        return groups.contains(group)
                || (!groupMarks.isZero() && group.isWhole() && GroupMarks.hold(groupMarks, group));
    }

    /** Whether it has shown itself in any group of this cluster, or of this secret. */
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

package dev.starling.config;

import static dev.starling.internal.core.util.Nanos.MINUTE;
import static dev.starling.internal.core.util.Nanos.MS;
import static dev.starling.internal.core.util.Nanos.SECOND;

/**
 * The configuration of GossipSub. Times are in nanoseconds. Unless noted otherwise, the defaults are those of the
 * specification (gossipsub-v1.0.md and v1.1.md, "Parameters"), which go-libp2p, rust-libp2p and js-libp2p also use.
 */
public final class GossipConfig extends ImmutableSettings<GossipConfig> {
    /** The configuration that most of the network uses. */
    public static final GossipConfig DEFAULT = new GossipConfig();

    private Mesh mesh = Mesh.DEFAULT;
    private Gossip gossip = Gossip.DEFAULT;
    private BackOff backOff = BackOff.DEFAULT;
    private PeerScoring scoring = PeerScoring.DEFAULT;
    private Limits limits = Limits.DEFAULT;
    private Signing signing = Signing.STRICT_SIGN;
    private boolean floodPublish = true;
    private boolean peerExchange = true;
    private boolean testExtension = false;

    private GossipConfig() {}

    /** Returns the parameters of the mesh, along which messages are forwarded. */
    public Mesh mesh() {
        return mesh;
    }

    /** Returns a copy with the given mesh parameters. */
    public GossipConfig mesh(Mesh value) {
        return with(copy -> copy.mesh = value);
    }

    /** Returns the parameters of IHAVE, IWANT and IDONTWANT. */
    public Gossip gossip() {
        return gossip;
    }

    /** Returns a copy with the given gossip parameters. */
    public GossipConfig gossip(Gossip value) {
        return with(copy -> copy.gossip = value);
    }

    /** Returns the periods for which a pruned peer stays out of the mesh. */
    public BackOff backOff() {
        return backOff;
    }

    /** Returns a copy with another value for {@link #backOff()}. */
    public GossipConfig backOff(BackOff value) {
        return with(copy -> copy.backOff = value);
    }

    /** Returns the peer scoring parameters. */
    public PeerScoring scoring() {
        return scoring;
    }

    /** Returns a copy with the given scoring parameters. */
    public GossipConfig scoring(PeerScoring value) {
        return with(copy -> copy.scoring = value);
    }

    /** Returns the resource limits for remote peers. */
    public Limits limits() {
        return limits;
    }

    /** Returns a copy with the given limits. */
    public GossipConfig limits(Limits value) {
        return with(copy -> copy.limits = value);
    }

    /** Returns the signature policy. */
    public Signing signing() {
        return signing;
    }

    /** Returns a copy with the given signature policy. All peers of a network must use the same policy. */
    public GossipConfig signing(Signing value) {
        return with(copy -> copy.signing = value);
    }

    /** Returns whether our own messages go to every neighbour in the topic instead of only to the mesh. */
    public boolean floodPublish() {
        return floodPublish;
    }

    /** Returns a copy with flood publishing enabled or disabled. */
    public GossipConfig floodPublish(boolean value) {
        return with(copy -> copy.floodPublish = value);
    }

    /** Returns whether a PRUNE lists other peers in the topic (peer exchange). */
    public boolean peerExchange() {
        return peerExchange;
    }

    /** Returns a copy with another value for {@link #peerExchange()}. */
    public GossipConfig peerExchange(boolean value) {
        return with(copy -> copy.peerExchange = value);
    }

    /** Returns whether the test extension is enabled. */
    public boolean testExtension() {
        return testExtension;
    }

    /** Returns a copy with the test extension enabled or disabled. */
    public GossipConfig testExtension(boolean value) {
        return with(copy -> copy.testExtension = value);
    }

    /** The parameters of a topic's mesh, along which messages are forwarded. */
    public static final class Mesh extends ImmutableSettings<Mesh> {
        /** A target of 6 peers with bounds of 4 and 12, and one heartbeat per second. */
        public static final Mesh DEFAULT = new Mesh();

        private int degree = 6;
        private int degreeLow = 4;
        private int degreeHigh = 12;
        private int degreeScore = 4;
        private int degreeOut = 2;
        private long heartbeatNs = SECOND;
        private long firstHeartbeatNs = 100 * MS;
        private long fanoutTtlNs = MINUTE;
        private int opportunisticGraftTicks = 60;
        private int opportunisticGraftPeers = 2;

        private Mesh() {}

        @Override
        protected void validate() {
            if (degreeLow < 1
                    || degree < degreeLow
                    || degreeHigh < degree
                    || degreeScore > degree
                    || degreeOut > degree / 2
                    || heartbeatNs < 1) {
                throw new IllegalArgumentException(
                        "invalid mesh parameters: they must satisfy 1 <= degreeLow <= degree <= degreeHigh, degreeScore <="
                                + " degree, degreeOut <= degree / 2 and heartbeatNs > 0, but they are degreeLow "
                                + degreeLow
                                + ", degree " + degree + ", degreeHigh " + degreeHigh + ", degreeScore " + degreeScore
                                + ", degreeOut " + degreeOut
                                + ", heartbeatNs " + heartbeatNs);
            }
            if (opportunisticGraftTicks < 1 || opportunisticGraftPeers < 0) {
                throw new IllegalArgumentException(
                        "opportunisticGraftTicks must be at least 1 and opportunisticGraftPeers at least 0, not "
                                + opportunisticGraftTicks + " and " + opportunisticGraftPeers);
            }
        }

        /** Returns the target number of mesh peers (D). */
        public int degree() {
            return degree;
        }

        /** Returns the size below which the heartbeat grafts more peers (D_lo). */
        public int degreeLow() {
            return degreeLow;
        }

        /** Returns the size above which the heartbeat prunes peers (D_hi). */
        public int degreeHigh() {
            return degreeHigh;
        }

        /** Returns the number of peers retained by score when pruning; the rest are chosen at random (D_score). */
        public int degreeScore() {
            return degreeScore;
        }

        /**
         * Returns the minimum number of mesh peers that we have dialed, and that an attacker therefore has not chosen
         * (D_out).
         */
        public int degreeOut() {
            return degreeOut;
        }

        /**
         * Returns a copy with other values for {@link #degree()}, {@link #degreeLow()}, {@link #degreeHigh()}, {@link #degreeScore()} and
         * {@link #degreeOut()}.
         */
        public Mesh degrees(int degree, int degreeLow, int degreeHigh, int degreeScore, int degreeOut) {
            return with(copy -> {
                copy.degree = degree;
                copy.degreeLow = degreeLow;
                copy.degreeHigh = degreeHigh;
                copy.degreeScore = degreeScore;
                copy.degreeOut = degreeOut;
            });
        }

        /** Returns the heartbeat interval. */
        public long heartbeatNs() {
            return heartbeatNs;
        }

        /** Returns a copy with another value for {@link #heartbeatNs()}. */
        public Mesh heartbeatNs(long value) {
            return with(copy -> copy.heartbeatNs = value);
        }

        /** Returns the delay before the first heartbeat, as in js-libp2p. */
        public long firstHeartbeatNs() {
            return firstHeartbeatNs;
        }

        /** Returns a copy with another value for {@link #firstHeartbeatNs()}. */
        public Mesh firstHeartbeatNs(long value) {
            return with(copy -> copy.firstHeartbeatNs = value);
        }

        /** Returns the TTL of the fanout set of a topic that we publish to without having joined it. */
        public long fanoutTtlNs() {
            return fanoutTtlNs;
        }

        /** Returns a copy with another value for {@link #fanoutTtlNs()}. */
        public Mesh fanoutTtlNs(long value) {
            return with(copy -> copy.fanoutTtlNs = value);
        }

        /** Returns the number of heartbeats between two rounds of opportunistic grafting. */
        public int opportunisticGraftTicks() {
            return opportunisticGraftTicks;
        }

        /** Returns a copy with another value for {@link #opportunisticGraftTicks()}. */
        public Mesh opportunisticGraftTicks(int value) {
            return with(copy -> copy.opportunisticGraftTicks = value);
        }

        /** Returns the number of peers grafted in such a round. */
        public int opportunisticGraftPeers() {
            return opportunisticGraftPeers;
        }

        /** Returns a copy with another value for {@link #opportunisticGraftPeers()}. */
        public Mesh opportunisticGraftPeers(int value) {
            return with(copy -> copy.opportunisticGraftPeers = value);
        }

        /**
         * Returns a copy with the given target size. The other degrees are derived from it in the same proportions as
         * the defaults.
         */
        public Mesh degree(int value) {
            return with(copy -> {
                copy.degree = value;
                copy.degreeLow = Math.max(1, value * 2 / 3);
                copy.degreeHigh = 2 * value;
                copy.degreeScore = value * 2 / 3;
                copy.degreeOut = value / 3;
            });
        }
    }

    /** The parameters of gossip and of the message caches. */
    public static final class Gossip extends ImmutableSettings<Gossip> {
        /** Gossip about the last 3 seconds, sent to 6 peers or to a quarter of the non-mesh peers. */
        public static final Gossip DEFAULT = new Gossip();

        private int degreeLazy = 6;
        private double factor = 0.25;
        private int historyLength = 5;
        private int historyGossip = 3;
        private long seenTtlNs = 2 * MINUTE;
        private long iwantFollowupNs = 3 * SECOND;
        private int retransmissionsMax = 3;
        private int idontwantThresholdBytes = 4096;

        private Gossip() {}

        @Override
        protected void validate() {
            if (historyGossip < 0 || historyLength < historyGossip || historyLength < 1 || factor < 0 || factor > 1) {
                throw new IllegalArgumentException("invalid gossip parameters: they must satisfy 0 <= historyGossip <="
                        + " historyLength, historyLength >= 1 and 0 <= factor <= 1, but they are historyGossip "
                        + historyGossip + ", historyLength "
                        + historyLength + ", factor " + factor);
            }
        }

        /** Returns the minimum number of non-mesh peers that receive IHAVE at each heartbeat (D_lazy). */
        public int degreeLazy() {
            return degreeLazy;
        }

        /** Returns a copy with another value for {@link #degreeLazy()}. */
        public Gossip degreeLazy(int value) {
            return with(copy -> copy.degreeLazy = value);
        }

        /** Returns the fraction of non-mesh peers that receive IHAVE, if that is more (gossip factor). */
        public double factor() {
            return factor;
        }

        /** Returns a copy with another value for {@link #factor()}. */
        public Gossip factor(double value) {
            return with(copy -> copy.factor = value);
        }

        /** Returns the number of heartbeats for which messages are cached (mcache_len). */
        public int historyLength() {
            return historyLength;
        }

        /** Returns the number of those windows that IHAVE covers (mcache_gossip). */
        public int historyGossip() {
            return historyGossip;
        }

        /** Returns a copy with other values for {@link #historyLength()} and {@link #historyGossip()}. */
        public Gossip history(int historyLength, int historyGossip) {
            return with(copy -> {
                copy.historyLength = historyLength;
                copy.historyGossip = historyGossip;
            });
        }

        /** Returns the TTL of the seen cache; it lasts minutes, so that messages do not loop. */
        public long seenTtlNs() {
            return seenTtlNs;
        }

        /** Returns a copy with another value for {@link #seenTtlNs()}. */
        public Gossip seenTtlNs(long value) {
            return with(copy -> copy.seenTtlNs = value);
        }

        /** Returns the time within which a peer must deliver a message that it has advertised and we have requested. */
        public long iwantFollowupNs() {
            return iwantFollowupNs;
        }

        /** Returns a copy with another value for {@link #iwantFollowupNs()}. */
        public Gossip iwantFollowupNs(long value) {
            return with(copy -> copy.iwantFollowupNs = value);
        }

        /** Returns the maximum number of times that one peer receives one message in response to IWANT. */
        public int retransmissionsMax() {
            return retransmissionsMax;
        }

        /** Returns a copy with another value for {@link #retransmissionsMax()}. */
        public Gossip retransmissionsMax(int value) {
            return with(copy -> copy.retransmissionsMax = value);
        }

        /**
         * Returns the message size from which mesh peers immediately receive IDONTWANT. rust-libp2p uses 1,000,
         * js-libp2p 512 and jvm-libp2p 16 KiB. Below this size, a duplicate costs little more than the IDONTWANT.
         */
        public int idontwantThresholdBytes() {
            return idontwantThresholdBytes;
        }

        /** Returns a copy with another value for {@link #idontwantThresholdBytes()}. */
        public Gossip idontwantThresholdBytes(int value) {
            return with(copy -> copy.idontwantThresholdBytes = value);
        }
    }

    /** The periods for which a pruned peer stays out of the mesh. */
    public static final class BackOff extends ImmutableSettings<BackOff> {
        private static final BackOff DEFAULT = new BackOff();

        private long pruneNs = MINUTE;
        private long unsubscribeNs = 10 * SECOND;
        private long maxNs = 60 * MINUTE;
        private long graftFloodNs = 10 * SECOND;

        private BackOff() {}

        /** Returns the backoff after a PRUNE. */
        public long pruneNs() {
            return pruneNs;
        }

        /** Returns a copy with another value for {@link #pruneNs()}. */
        public BackOff pruneNs(long value) {
            return with(copy -> copy.pruneNs = value);
        }

        /** Returns the backoff after a PRUNE that was sent because its sender left the topic. */
        public long unsubscribeNs() {
            return unsubscribeNs;
        }

        /** Returns a copy with another value for {@link #unsubscribeNs()}. */
        public BackOff unsubscribeNs(long value) {
            return with(copy -> copy.unsubscribeNs = value);
        }

        /** Returns the longest backoff that a remote peer can request (GHSA-gc42-3jg7-rxr2). */
        public long maxNs() {
            return maxNs;
        }

        /** Returns a copy with another value for {@link #maxNs()}. */
        public BackOff maxNs(long value) {
            return with(copy -> copy.maxNs = value);
        }

        /** Returns the period after a PRUNE in which a GRAFT is penalized twice. */
        public long graftFloodNs() {
            return graftFloodNs;
        }

        /** Returns a copy with another value for {@link #graftFloodNs()}. */
        public BackOff graftFloodNs(long value) {
            return with(copy -> copy.graftFloodNs = value);
        }
    }

    /** The resource limits for remote peers. */
    public static final class Limits extends ImmutableSettings<Limits> {
        /** Limits that suit a process with a 128 MB heap. */
        public static final Limits DEFAULT = new Limits();

        private int messageBytesMax = 64 << 10;
        private int rpcBytesMax = 1 << 20;
        private int controlBytes = 16 << 10;
        private int entriesMax = 5000;
        private int idsMax = 5000;
        private int idBytesMax = 1024;
        private int ihaveMax = 10;
        private int idontwantMax = 512;
        private int prunePeersMax = 16;
        private int recordBytesMax = 8 << 10;
        private int topicBytesMax = 1024;
        private int topicsPerPeer = 1000;
        private int neighbours = 4096;
        private int seenMax = 200_000;
        private long cacheBytesMax = 16L << 20;
        private int validatingMax = 4096;

        private Limits() {}

        /**
         * Returns the maximum payload size, unless the topic sets another; rust-libp2p applies this value to a whole
         * RPC.
         */
        public int messageBytesMax() {
            return messageBytesMax;
        }

        /** Returns a copy with the given message size limit. The RPC and cache limits grow with it where necessary. */
        public Limits messageBytesMax(int value) {
            return with(copy -> {
                copy.messageBytesMax = value;
                copy.rpcBytesMax = Math.max(rpcBytesMax, value + (64 << 10));
                copy.cacheBytesMax = Math.max(cacheBytesMax, 16L * value);
            });
        }

        /** Returns the maximum size of a received RPC, as in go-libp2p. */
        public int rpcBytesMax() {
            return rpcBytesMax;
        }

        /** Returns a copy with another value for {@link #rpcBytesMax()}. */
        public Limits rpcBytesMax(int value) {
            return with(copy -> copy.rpcBytesMax = value);
        }

        /** Returns the maximum size of a control RPC that we send. */
        public int controlBytes() {
            return controlBytes;
        }

        /** Returns a copy with another value for {@link #controlBytes()}. */
        public Limits controlBytes(int value) {
            return with(copy -> copy.controlBytes = value);
        }

        /**
         * Returns the maximum number of subscriptions, messages, or control entries of one kind in an RPC; 5,000 as in
         * js-libp2p.
         */
        public int entriesMax() {
            return entriesMax;
        }

        /** Returns a copy with another value for {@link #entriesMax()}. */
        public Limits entriesMax(int value) {
            return with(copy -> copy.entriesMax = value);
        }

        /**
         * Returns the maximum number of message ids in one RPC, and of ids requested from a peer per heartbeat; also
         * 5,000.
         */
        public int idsMax() {
            return idsMax;
        }

        /** Returns a copy with another value for {@link #idsMax()}. */
        public Limits idsMax(int value) {
            return with(copy -> copy.idsMax = value);
        }

        /** Returns the maximum size of a message id. */
        public int idBytesMax() {
            return idBytesMax;
        }

        /** Returns a copy with another value for {@link #idBytesMax()}. */
        public Limits idBytesMax(int value) {
            return with(copy -> copy.idBytesMax = value);
        }

        /** Returns the maximum number of RPCs with IHAVE, and likewise with IWANT, per peer and heartbeat. */
        public int ihaveMax() {
            return ihaveMax;
        }

        /** Returns a copy with another value for {@link #ihaveMax()}. */
        public Limits ihaveMax(int value) {
            return with(copy -> copy.ihaveMax = value);
        }

        /** Returns the maximum number of IDONTWANT ids per peer and heartbeat. */
        public int idontwantMax() {
            return idontwantMax;
        }

        /** Returns a copy with another value for {@link #idontwantMax()}. */
        public Limits idontwantMax(int value) {
            return with(copy -> copy.idontwantMax = value);
        }

        /** Returns the maximum number of peers listed in a PRUNE. */
        public int prunePeersMax() {
            return prunePeersMax;
        }

        /** Returns a copy with another value for {@link #prunePeersMax()}. */
        public Limits prunePeersMax(int value) {
            return with(copy -> copy.prunePeersMax = value);
        }

        /** Returns the maximum size of such a peer's signed record. */
        public int recordBytesMax() {
            return recordBytesMax;
        }

        /** Returns a copy with another value for {@link #recordBytesMax()}. */
        public Limits recordBytesMax(int value) {
            return with(copy -> copy.recordBytesMax = value);
        }

        /** Returns the maximum size of a topic name. */
        public int topicBytesMax() {
            return topicBytesMax;
        }

        /** Returns a copy with another value for {@link #topicBytesMax()}. */
        public Limits topicBytesMax(int value) {
            return with(copy -> copy.topicBytesMax = value);
        }

        /** Returns the number of subscriptions per peer beyond which only those to joined topics are accepted. */
        public int topicsPerPeer() {
            return topicsPerPeer;
        }

        /** Returns a copy with another value for {@link #topicsPerPeer()}. */
        public Limits topicsPerPeer(int value) {
            return with(copy -> copy.topicsPerPeer = value);
        }

        /** Returns the maximum number of concurrent peers. */
        public int neighbours() {
            return neighbours;
        }

        /** Returns a copy with another value for {@link #neighbours()}. */
        public Limits neighbours(int value) {
            return with(copy -> copy.neighbours = value);
        }

        /** Returns the capacity of the seen cache. */
        public int seenMax() {
            return seenMax;
        }

        /** Returns a copy with another value for {@link #seenMax()}. */
        public Limits seenMax(int value) {
            return with(copy -> copy.seenMax = value);
        }

        /** Returns the maximum total size of the message cache, which serves IWANT requests. */
        public long cacheBytesMax() {
            return cacheBytesMax;
        }

        /** Returns a copy with another value for {@link #cacheBytesMax()}. */
        public Limits cacheBytesMax(long value) {
            return with(copy -> copy.cacheBytesMax = value);
        }

        /**
         * Returns the maximum number of messages that wait for one topic's validator; their total size is at most
         * {@code cacheBytesMax}.
         */
        public int validatingMax() {
            return validatingMax;
        }

        /** Returns a copy with another value for {@link #validatingMax()}. */
        public Limits validatingMax(int value) {
            return with(copy -> copy.validatingMax = value);
        }
    }
}

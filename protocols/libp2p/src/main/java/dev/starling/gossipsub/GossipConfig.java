package dev.starling.gossipsub;

import static dev.starling.util.Nanos.MINUTE;
import static dev.starling.util.Nanos.MS;
import static dev.starling.util.Nanos.SECOND;

/**
 * The configuration of GossipSub. Times are in nanoseconds. Unless noted otherwise, the defaults are those of the
 * specification (gossipsub-v1.0.md and v1.1.md, "Parameters"), which go-libp2p, rust-libp2p and js-libp2p also use.
 *
 * @param mesh the parameters of the mesh, along which messages are forwarded
 * @param gossip the parameters of IHAVE, IWANT and IDONTWANT
 * @param backOff the periods for which a pruned peer stays out of the mesh
 * @param scoring the peer scoring parameters
 * @param limits the resource limits for remote peers
 * @param signing the signature policy
 * @param floodPublish whether our own messages go to every neighbour in the topic instead of only to the mesh
 * @param exchange whether a PRUNE lists other peers in the topic (peer exchange)
 * @param testExtension whether the test extension is enabled
 */
public record GossipConfig(
        Mesh mesh,
        Gossip gossip,
        BackOff backOff,
        PeerScoring scoring,
        Limits limits,
        Signing signing,
        boolean floodPublish,
        boolean exchange,
        boolean testExtension) {
    /** The configuration that most of the network uses. */
    public static final GossipConfig DEFAULT = new GossipConfig(
            Mesh.DEFAULT,
            Gossip.DEFAULT,
            BackOff.DEFAULT,
            PeerScoring.DEFAULT,
            Limits.DEFAULT,
            Signing.STRICT_SIGN,
            /* floodPublish= */ true,
            /* exchange= */ true,
            /* testExtension= */ false);

    /** Returns a copy with the given mesh parameters. */
    public GossipConfig mesh(Mesh value) {
        return new GossipConfig(
                value, gossip, backOff, scoring, limits, signing, floodPublish, exchange, testExtension);
    }

    /** Returns a copy with the given gossip parameters. */
    public GossipConfig gossip(Gossip value) {
        return new GossipConfig(mesh, value, backOff, scoring, limits, signing, floodPublish, exchange, testExtension);
    }

    /** Returns a copy with the given scoring parameters. */
    public GossipConfig scoring(PeerScoring value) {
        return new GossipConfig(mesh, gossip, backOff, value, limits, signing, floodPublish, exchange, testExtension);
    }

    /** Returns a copy with the given limits. */
    public GossipConfig limits(Limits value) {
        return new GossipConfig(mesh, gossip, backOff, scoring, value, signing, floodPublish, exchange, testExtension);
    }

    /** Returns a copy with the given signature policy. All peers of a network must use the same policy. */
    public GossipConfig signing(Signing value) {
        return new GossipConfig(mesh, gossip, backOff, scoring, limits, value, floodPublish, exchange, testExtension);
    }

    /** Returns a copy with flood publishing enabled or disabled. */
    public GossipConfig floodPublish(boolean value) {
        return new GossipConfig(mesh, gossip, backOff, scoring, limits, signing, value, exchange, testExtension);
    }

    /** Returns a copy with the test extension enabled or disabled. */
    public GossipConfig testExtension(boolean value) {
        return new GossipConfig(mesh, gossip, backOff, scoring, limits, signing, floodPublish, exchange, value);
    }

    /**
     * The parameters of a topic's mesh, along which messages are forwarded.
     *
     * @param wanted the target number of mesh peers (D)
     * @param low the size below which the heartbeat grafts more peers (D_lo)
     * @param high the size above which the heartbeat prunes peers (D_hi)
     * @param best the number of peers retained by score when pruning; the rest are chosen at random (D_score)
     * @param outbound the minimum number of mesh peers that we have dialed, and that an attacker therefore has not
     *     chosen (D_out)
     * @param heartbeatNs the heartbeat interval
     * @param firstHeartbeatNs the delay before the first heartbeat, as in js-libp2p
     * @param fanoutNs the TTL of the fanout set of a topic that we publish to without having joined it
     * @param improveTicks the number of heartbeats between two rounds of opportunistic grafting
     * @param improvePeers the number of peers grafted in such a round
     */
    public record Mesh(
            int wanted,
            int low,
            int high,
            int best,
            int outbound,
            long heartbeatNs,
            long firstHeartbeatNs,
            long fanoutNs,
            int improveTicks,
            int improvePeers) {
        /** A target of 6 peers with bounds of 4 and 12, and one heartbeat per second. */
        public static final Mesh DEFAULT = new Mesh(6, 4, 12, 4, 2, SECOND, 100 * MS, MINUTE, 60, 2);

        /** Checks the bounds. */
        public Mesh {
            if (low < 1 || wanted < low || high < wanted || best > wanted || outbound > wanted / 2 || heartbeatNs < 1) {
                throw new IllegalArgumentException(
                        "invalid mesh parameters: they must satisfy 1 <= low <= wanted <= high, best <="
                                + " wanted, outbound <= wanted / 2 and heartbeatNs > 0, but they are low " + low
                                + ", wanted " + wanted + ", high " + high + ", best " + best + ", outbound " + outbound
                                + ", heartbeatNs " + heartbeatNs);
            }
            if (improveTicks < 1 || improvePeers < 0) {
                throw new IllegalArgumentException("improveTicks must be at least 1 and improvePeers at least 0, not "
                        + improveTicks + " and " + improvePeers);
            }
        }

        /**
         * Returns a copy with the given target size. The other degrees are derived from it in the same proportions as
         * the defaults.
         */
        public Mesh wanted(int value) {
            return new Mesh(
                    value,
                    Math.max(1, value * 2 / 3),
                    2 * value,
                    value * 2 / 3,
                    value / 3,
                    heartbeatNs,
                    firstHeartbeatNs,
                    fanoutNs,
                    improveTicks,
                    improvePeers);
        }
    }

    /**
     * The parameters of gossip and of the message caches.
     *
     * @param peers the minimum number of non-mesh peers that receive IHAVE at each heartbeat (D_lazy)
     * @param share the fraction of non-mesh peers that receive IHAVE, if that is more (gossip factor)
     * @param windows the number of heartbeats for which messages are cached (mcache_len)
     * @param told the number of those windows that IHAVE covers (mcache_gossip)
     * @param seenNs the TTL of the seen cache; it lasts minutes, so that messages do not loop
     * @param promiseNs the time within which a peer must deliver a message that it has advertised and we have requested
     * @param answers the maximum number of times that one peer receives one message in response to IWANT
     * @param announceBytes the message size from which mesh peers immediately receive IDONTWANT. rust-libp2p uses
     *     1,000, js-libp2p 512 and jvm-libp2p 16 KiB. Below this size, a duplicate costs little more than the IDONTWANT
     */
    public record Gossip(
            int peers,
            double share,
            int windows,
            int told,
            long seenNs,
            long promiseNs,
            int answers,
            int announceBytes) {
        /** Gossip about the last 3 seconds, sent to 6 peers or to a quarter of the non-mesh peers. */
        public static final Gossip DEFAULT = new Gossip(6, 0.25, 5, 3, 2 * MINUTE, 3 * SECOND, 3, 4096);

        /** Checks the bounds. */
        public Gossip {
            if (told < 0 || windows < told || windows < 1 || share < 0 || share > 1) {
                throw new IllegalArgumentException("invalid gossip parameters: they must satisfy 0 <= told <="
                        + " windows, windows >= 1 and 0 <= share <= 1, but they are told " + told + ", windows "
                        + windows + ", share " + share);
            }
        }
    }

    /**
     * The periods for which a pruned peer stays out of the mesh.
     *
     * @param pruneNs the backoff after a PRUNE
     * @param leaveNs the backoff after a PRUNE that was sent because its sender left the topic
     * @param maxNs the longest backoff that a remote peer can request (GHSA-gc42-3jg7-rxr2)
     * @param floodNs the period after a PRUNE in which a GRAFT is penalized twice
     */
    public record BackOff(long pruneNs, long leaveNs, long maxNs, long floodNs) {
        static final BackOff DEFAULT = new BackOff(MINUTE, 10 * SECOND, 60 * MINUTE, 10 * SECOND);
    }

    /**
     * The resource limits for remote peers.
     *
     * @param messageBytesMax the maximum payload size, unless the topic sets another; rust-libp2p applies this value to
     *     a whole RPC
     * @param rpcBytesMax the maximum size of a received RPC, as in go-libp2p
     * @param controlBytes the maximum size of a control RPC that we send
     * @param entriesMax the maximum number of subscriptions, messages, or control entries of one kind in an RPC; 5,000
     *     as in js-libp2p
     * @param idsMax the maximum number of message ids in one RPC, and of ids requested from a peer per heartbeat; also
     *     5,000
     * @param idBytesMax the maximum size of a message id
     * @param havingMax the maximum number of RPCs with IHAVE, and likewise with IWANT, per peer and heartbeat
     * @param unwantedMax the maximum number of IDONTWANT ids per peer and heartbeat
     * @param exchangedMax the maximum number of peers listed in a PRUNE
     * @param recordBytesMax the maximum size of such a peer's signed record
     * @param topicBytesMax the maximum size of a topic name
     * @param topicsOfPeer the number of subscriptions per peer beyond which only those to joined topics are accepted
     * @param neighbours the maximum number of concurrent peers
     * @param seenMax the capacity of the seen cache
     * @param cacheBytesMax the maximum total size of the message cache, which serves IWANT requests
     * @param judgedMax the maximum number of messages that wait for one topic's validator; their total size is at most
     *     {@code cacheBytesMax}
     */
    public record Limits(
            int messageBytesMax,
            int rpcBytesMax,
            int controlBytes,
            int entriesMax,
            int idsMax,
            int idBytesMax,
            int havingMax,
            int unwantedMax,
            int exchangedMax,
            int recordBytesMax,
            int topicBytesMax,
            int topicsOfPeer,
            int neighbours,
            int seenMax,
            long cacheBytesMax,
            int judgedMax) {
        /** Limits that suit a process with a 128 MB heap. */
        public static final Limits DEFAULT = new Limits(
                64 << 10, 1 << 20, 16 << 10, 5000, 5000, 1024, 10, 512, 16, 8 << 10, 1024, 1000, 4096, 200_000,
                16L << 20, 4096);

        /** Returns a copy with the given message size limit. The RPC and cache limits grow with it where necessary. */
        public Limits messageBytesMax(int value) {
            return new Limits(
                    value,
                    Math.max(rpcBytesMax, value + (64 << 10)),
                    controlBytes,
                    entriesMax,
                    idsMax,
                    idBytesMax,
                    havingMax,
                    unwantedMax,
                    exchangedMax,
                    recordBytesMax,
                    topicBytesMax,
                    topicsOfPeer,
                    neighbours,
                    seenMax,
                    Math.max(cacheBytesMax, 16L * value),
                    judgedMax);
        }
    }
}

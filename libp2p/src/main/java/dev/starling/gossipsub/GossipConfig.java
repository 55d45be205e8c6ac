package dev.starling.gossipsub;

/**
 * Every number of gossipsub. Times in nanoseconds. Where nothing else is said they are those of the specification (gossipsub-v1.0.md and
 * v1.1.md, "Parameters"), which go, rust and js have, too.
 *
 * @param mesh whom messages are passed on to
 * @param gossip what is told of messages
 * @param backOff how long somebody stays out of the mesh
 * @param scoring what counts for and against a peer
 * @param limits what strangers may take
 * @param signing who vouches for messages
 * @param floodPublish whether own messages go to every neighbour in the topic, and not to the mesh alone
 * @param exchange whether whoever is pruned hears of others in the topic
 * @param testExtension whether the extension that exists for tests is spoken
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
    private static final long MS = 1_000_000L;
    private static final long SECOND = 1000 * MS;
    private static final long MINUTE = 60 * SECOND;

    /** As most of the network has it. */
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

    /** The same with another mesh. */
    public GossipConfig mesh(Mesh value) {
        return new GossipConfig(
                value, gossip, backOff, scoring, limits, signing, floodPublish, exchange, testExtension);
    }

    /** The same with other gossip. */
    public GossipConfig gossip(Gossip value) {
        return new GossipConfig(mesh, value, backOff, scoring, limits, signing, floodPublish, exchange, testExtension);
    }

    /** The same with other scores. */
    public GossipConfig scoring(PeerScoring value) {
        return new GossipConfig(mesh, gossip, backOff, value, limits, signing, floodPublish, exchange, testExtension);
    }

    /** The same with other limits. */
    public GossipConfig limits(Limits value) {
        return new GossipConfig(mesh, gossip, backOff, scoring, value, signing, floodPublish, exchange, testExtension);
    }

    /** The same with another policy; all peers of a network need the same. */
    public GossipConfig signing(Signing value) {
        return new GossipConfig(mesh, gossip, backOff, scoring, limits, value, floodPublish, exchange, testExtension);
    }

    /** The same with own messages going to all neighbours in the topic, or to the mesh alone. */
    public GossipConfig floodPublish(boolean value) {
        return new GossipConfig(mesh, gossip, backOff, scoring, limits, signing, value, exchange, testExtension);
    }

    /** The same with or without the extension for tests. */
    public GossipConfig testExtension(boolean value) {
        return new GossipConfig(mesh, gossip, backOff, scoring, limits, signing, floodPublish, exchange, value);
    }

    /**
     * Whom messages are passed on to.
     *
     * @param wanted neighbours in the mesh of a topic, "D"
     * @param low with fewer, more are looked for
     * @param high with more, some are let go
     * @param best of those that stay then, so many are the best by score; the others are chosen by chance
     * @param outbound so many have been dialed by us, whom nobody else has chosen
     * @param heartbeatNs how often the mesh is looked after
     * @param firstHeartbeatNs when first; as js has it
     * @param fanoutNs how long those are kept to whom we publish without having joined
     * @param improveTicks every so many heartbeats a mesh of poor peers takes better ones in
     * @param improvePeers so many of them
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
        /** 6 of 4 to 12, once a second. */
        public static final Mesh DEFAULT = new Mesh(6, 4, 12, 4, 2, SECOND, 100 * MS, MINUTE, 60, 2);

        /** Checks the bounds. */
        public Mesh {
            if (low < 1 || wanted < low || high < wanted || best > wanted || outbound > wanted / 2 || heartbeatNs < 1) {
                throw new IllegalArgumentException(
                        "a mesh has low <= wanted <= high neighbours, of whom at most half are outbound ones");
            }
        }

        /** The same with so many neighbours; the other numbers follow as in the defaults. */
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
     * What is told of messages.
     *
     * @param peers outside the mesh hear of messages at each heartbeat, so many at least
     * @param share of those outside the mesh, where that is more
     * @param windows how many heartbeats messages are kept
     * @param told of these, how many the gossip is about
     * @param seenNs how long it is remembered that there was a message; minutes, so that none goes round in circles
     * @param promiseNs how long somebody may take to send what he said he has
     * @param answers how often one peer gets one message
     * @param announceBytes from this length on neighbours are told at once that a message is there; rust has 1,000, js 512, jvm 16 KiB.
     *     Below it a copy costs hardly more than the word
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
        /** 6 peers or a quarter, of the last 3 seconds. */
        public static final Gossip DEFAULT = new Gossip(6, 0.25, 5, 3, 2 * MINUTE, 3 * SECOND, 3, 4096);

        /** Checks the bounds. */
        public Gossip {
            if (told < 0 || windows < told || windows < 1 || share < 0 || share > 1) {
                throw new IllegalArgumentException("gossip is about messages that are kept");
            }
        }
    }

    /**
     * How long somebody stays out of the mesh.
     *
     * @param pruneNs after PRUNE
     * @param leaveNs after one for the reason that the topic is left
     * @param maxNs what another's word is worth at most (GHSA-gc42-3jg7-rxr2)
     * @param floodNs a GRAFT so soon after PRUNE counts twice
     */
    public record BackOff(long pruneNs, long leaveNs, long maxNs, long floodNs) {
        static final BackOff DEFAULT = new BackOff(MINUTE, 10 * SECOND, 60 * MINUTE, 10 * SECOND);
    }

    /**
     * What strangers may take.
     *
     * @param messageBytesMax of a message's content, where a topic says nothing else; as rust has it for a whole RPC
     * @param rpcBytesMax of one RPC that comes; as go has it
     * @param controlBytes of one that we write, beside messages
     * @param entriesMax subscriptions, messages, topics of a kind in one RPC; 5,000 as in js
     * @param idsMax ids in one RPC, and asked for or taken notice of in one heartbeat; likewise
     * @param idBytesMax of one id
     * @param havingMax IHAVEs of one peer in a heartbeat; as many IWANTs
     * @param unwantedMax ids of IDONTWANT in a heartbeat
     * @param exchangedMax peers in a PRUNE
     * @param recordBytesMax of one such peer
     * @param topicBytesMax of a topic's name
     * @param topicsOfPeer what one peer may subscribe to
     * @param neighbours peers at once
     * @param seenMax messages remembered
     * @param cacheBytesMax of messages that are kept for those who ask
     * @param judgedMax messages that wait for a validator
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
        /** For a process with 128 MB of heap. */
        public static final Limits DEFAULT = new Limits(
                64 << 10, 1 << 20, 16 << 10, 5000, 5000, 1024, 10, 512, 16, 8 << 10, 1024, 1000, 4096, 200_000,
                16L << 20, 1024);

        /** The same for longer messages. */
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

package dev.starling.srp;

import static dev.starling.util.Nanos.MS;

/**
 * All parameters of the protocol. Times are in nanoseconds and sizes in bytes.
 *
 * @param timers the periods and timeouts
 * @param limits the bounds on all tables, queues and rates
 * @param relay the forwarding parameters
 * @param repair the parameters for detecting and recovering missed packets
 */
public record SrpConfig(Timers timers, Limits limits, Relay relay, Repair repair) {
    /** The defaults, which match the reference implementation wherever interoperability depends on them. */
    public static final SrpConfig DEFAULT =
            new SrpConfig(Timers.DEFAULT, Limits.DEFAULT, Relay.DEFAULT, Repair.DEFAULT);

    public SrpConfig timers(Timers value) {
        return new SrpConfig(value, limits, relay, repair);
    }

    public SrpConfig limits(Limits value) {
        return new SrpConfig(timers, value, relay, repair);
    }

    public SrpConfig relay(Relay value) {
        return new SrpConfig(timers, limits, value, repair);
    }

    public SrpConfig repair(Repair value) {
        return new SrpConfig(timers, limits, relay, value);
    }

    /**
     * The periods and timeouts, in nanoseconds. The descriptions give the defaults.
     *
     * @param keepalive the length of a tick, 30 s (§4)
     * @param heartbeat the interval between pings to connected peers; it must be shorter than the tick of a reference
     *     peer, which drops a peer after one silent tick (§4 Q)
     * @param probeWait the wait for the probe responses of a reflection, 512 ms (§5)
     * @param reflectionStage1 the timeout of the probing stage, 1024 ms
     * @param reflectionStage2 the timeout of the reflecting stage, 2048 ms
     * @param reflectionRetry the unit of the backoff between reflection attempts, 256 ms (§4)
     * @param soleReflectorWait how long to wait for a second reflector before relying on a single one
     * @param introFallback the time after which an introduced peer is reached through its introducer, 2048 ms
     * @param poolBusy how long a pool socket is reserved for one attempt, 1024 ms
     * @param queryAge the maximum age of an accepted query, 2048 ms
     * @param peerExpiry how long a silent peer is retained, four ticks (§4 S)
     */
    public record Timers(
            long keepalive,
            long heartbeat,
            long probeWait,
            long reflectionStage1,
            long reflectionStage2,
            long reflectionRetry,
            long soleReflectorWait,
            long introFallback,
            long poolBusy,
            long queryAge,
            long peerExpiry) {
        static final Timers DEFAULT = new Timers(
                30_000 * MS,
                15_000 * MS,
                512 * MS,
                1024 * MS,
                2048 * MS,
                256 * MS,
                1500 * MS,
                2048 * MS,
                1024 * MS,
                2048 * MS,
                120_000 * MS);

        /** Returns a copy with the given tick length. The heartbeat and the peer expiry scale in proportion. */
        public Timers keepalive(long value) {
            return new Timers(
                    value,
                    value / 2,
                    probeWait,
                    reflectionStage1,
                    reflectionStage2,
                    reflectionRetry,
                    soleReflectorWait,
                    introFallback,
                    poolBusy,
                    queryAge,
                    4 * value);
        }
    }

    /**
     * The bounds on all tables, queues and rates. Numbers in the descriptions are the defaults.
     *
     * @param peers the number of known peers, 256 (§4); an indexed peer serves 64 times as many, see {@link #indexed}
     * @param cacheBytes the size of the cache, 16 MB of encoded packets (§8)
     * @param foreignClusterShare a divisor n: a cluster that is not joined may hold 1/n of a full cache
     * @param senderShare a divisor n: the foreign packets from one address may hold 1/n of a full cache, and one
     *     foreign cluster may displace as much of others
     * @param fragments the number of fragments per message; an encrypted message of 1 MiB takes 1025
     * @param openCompositions the total number of STREAM messages that are being reassembled
     * @param gateEntries the number of packet ids remembered to detect duplicates
     * @param routeEntries the number of remembered query routes
     * @param sendQueue the total number of queued datagrams; the oldest of the lowest class is dropped first
     * @param sendPerSecond the total number of datagrams sent per second
     * @param sendPerSecondPerPeer the number of datagrams sent per second to one endpoint
     * @param receivePerSecond the number of PUBLISH and JOIN packets accepted per second from one unconnected endpoint;
     *     the reference implementation accepts 17 (§11)
     * @param receiveBurst the burst size for PUBLISH and JOIN packets
     * @param controlPerSecond the number of other datagrams accepted per second from one endpoint
     * @param controlBurst the burst size for other datagrams
     * @param degree the number of connections to seek; beyond it, introductions are ignored
     * @param degreeMax the number of connections to accept from peers that understand a refusal; equal degrees give
     *     peers equal chances of being relayed to
     * @param pool the number of sockets for NAT traversal, 256 (§6)
     * @param openers the number of ports opened in a NAT traversal, 1024 (§6)
     */
    public record Limits(
            int peers,
            long cacheBytes,
            int foreignClusterShare,
            int senderShare,
            int fragments,
            int openCompositions,
            int gateEntries,
            int routeEntries,
            int sendQueue,
            int sendPerSecond,
            int sendPerSecondPerPeer,
            int receivePerSecond,
            int receiveBurst,
            int controlPerSecond,
            int controlBurst,
            int degree,
            int degreeMax,
            int pool,
            int openers) {
        static final Limits DEFAULT = new Limits(
                256,
                16_000_000,
                4,
                16,
                1100,
                64,
                65_536,
                4096,
                8192,
                8000,
                2000,
                1024,
                2048,
                200,
                400,
                16,
                24,
                256,
                1024);

        /** The factor by which an indexed peer serves more peers. The next constant is the factor for its send rate. */
        private static final int INDEXED_PEERS = 64;

        private static final int INDEXED_RATE = 4;

        /** Returns these limits scaled for an indexed peer, which by default serves 16,384 peers. */
        public Limits indexed() {
            return new Limits(
                    times(peers, INDEXED_PEERS),
                    cacheBytes,
                    foreignClusterShare,
                    senderShare,
                    fragments,
                    openCompositions,
                    gateEntries,
                    routeEntries,
                    sendQueue,
                    times(sendPerSecond, INDEXED_RATE),
                    sendPerSecondPerPeer,
                    receivePerSecond,
                    receiveBurst,
                    controlPerSecond,
                    controlBurst,
                    degree,
                    degreeMax,
                    pool,
                    openers);
        }

        private static int times(int value, int factor) {
            return (int) Math.min(Integer.MAX_VALUE, (long) factor * value);
        }

        /**
         * Returns a copy with the given numbers of connections to seek and to accept. With 0, the peer seeks no
         * connections.
         */
        public Limits degree(int wanted, int accepted) {
            return new Limits(
                    peers,
                    cacheBytes,
                    foreignClusterShare,
                    senderShare,
                    fragments,
                    openCompositions,
                    gateEntries,
                    routeEntries,
                    sendQueue,
                    sendPerSecond,
                    sendPerSecondPerPeer,
                    receivePerSecond,
                    receiveBurst,
                    controlPerSecond,
                    controlBurst,
                    wanted,
                    accepted,
                    pool,
                    openers);
        }

        /** Returns a copy with the given number of known peers. */
        public Limits peers(int value) {
            return new Limits(
                    value,
                    cacheBytes,
                    foreignClusterShare,
                    senderShare,
                    fragments,
                    openCompositions,
                    gateEntries,
                    routeEntries,
                    sendQueue,
                    sendPerSecond,
                    sendPerSecondPerPeer,
                    receivePerSecond,
                    receiveBurst,
                    controlPerSecond,
                    controlBurst,
                    degree,
                    degreeMax,
                    pool,
                    openers);
        }

        /** Returns a copy with the given cache size. */
        public Limits cacheBytes(long value) {
            return new Limits(
                    peers,
                    value,
                    foreignClusterShare,
                    senderShare,
                    fragments,
                    openCompositions,
                    gateEntries,
                    routeEntries,
                    sendQueue,
                    sendPerSecond,
                    sendPerSecondPerPeer,
                    receivePerSecond,
                    receiveBurst,
                    controlPerSecond,
                    controlBurst,
                    degree,
                    degreeMax,
                    pool,
                    openers);
        }
    }

    /**
     * The forwarding parameters (§9).
     *
     * @param fanout the number of random peers to which a packet is sent; 3 by default
     * @param indexed whether to add an indexed peer if none was drawn
     * @param sameCluster whether to add a peer of the packet's cluster
     * @param joinIntroHops the maximum hop count of a JOIN for which introductions are made
     * @param joinRelayHops the number of hops over which a JOIN is relayed
     * @param introsPerJoin the number of peers introduced per JOIN
     */
    public record Relay(
            int fanout, boolean indexed, boolean sameCluster, int joinIntroHops, int joinRelayHops, int introsPerJoin) {
        static final Relay DEFAULT = new Relay(3, true, true, 1, 3, 3);

        public Relay fanout(int value) {
            return new Relay(value, indexed, sameCluster, joinIntroHops, joinRelayHops, introsPerJoin);
        }

        /** Returns a copy that forwards to exactly {@code fanout} random peers and no others. */
        public Relay plain() {
            return new Relay(fanout, false, false, joinIntroHops, joinRelayHops, introsPerJoin);
        }
    }

    /**
     * The parameters for detecting and recovering missed packets. Times are in nanoseconds.
     *
     * @param firstContactSync whether caches are compared on first contact, as in the reference implementation
     * @param antiEntropy whether caches are periodically compared with a random neighbour
     * @param activePeriod the comparison period after recent packets
     * @param idlePeriod the comparison period when the network is idle
     * @param activeFor how long the short period applies after a new packet
     * @param gaps whether missing predecessors and fragments are requested
     * @param syncWindow the minimum interval between two full comparisons with a reference peer; 6 s by default (§4)
     * @param rebroadcast whether packets are multicast once more when they expire (§4 S)
     */
    public record Repair(
            boolean firstContactSync,
            boolean antiEntropy,
            long activePeriod,
            long idlePeriod,
            long activeFor,
            boolean gaps,
            long syncWindow,
            boolean rebroadcast) {
        static final Repair DEFAULT = new Repair(true, true, 800 * MS, 10_000 * MS, 10_000 * MS, true, 6000 * MS, true);

        /** Returns a copy without cache comparisons and gap requests, so that delivery relies on multicast alone. */
        public Repair none() {
            return new Repair(false, false, activePeriod, idlePeriod, activeFor, false, syncWindow, rebroadcast);
        }

        /** Returns a copy with the periodic cache comparison on or off. */
        public Repair antiEntropy(boolean on) {
            return new Repair(firstContactSync, on, activePeriod, idlePeriod, activeFor, gaps, syncWindow, rebroadcast);
        }
    }
}

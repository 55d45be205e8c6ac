package dev.starling.config;

import static dev.starling.internal.core.util.Nanos.MS;

/** All parameters of the protocol. Times are in nanoseconds and sizes in bytes. */
public final class SrpConfig extends ImmutableSettings<SrpConfig> {
    /** The defaults, which match the reference implementation wherever interoperability depends on them. */
    public static final SrpConfig DEFAULT = new SrpConfig();

    private Timers timers = Timers.DEFAULT;
    private Limits limits = Limits.DEFAULT;
    private Relay relay = Relay.DEFAULT;
    private Repair repair = Repair.DEFAULT;

    private SrpConfig() {}

    /** Returns the periods and timeouts. */
    public Timers timers() {
        return timers;
    }

    /** Returns a copy with another value for {@link #timers()}. */
    public SrpConfig timers(Timers value) {
        return with(copy -> copy.timers = value);
    }

    /** Returns the bounds on all tables, queues and rates. */
    public Limits limits() {
        return limits;
    }

    /** Returns a copy with another value for {@link #limits()}. */
    public SrpConfig limits(Limits value) {
        return with(copy -> copy.limits = value);
    }

    /** Returns the forwarding parameters. */
    public Relay relay() {
        return relay;
    }

    /** Returns a copy with another value for {@link #relay()}. */
    public SrpConfig relay(Relay value) {
        return with(copy -> copy.relay = value);
    }

    /** Returns the parameters for detecting and recovering missed packets. */
    public Repair repair() {
        return repair;
    }

    /** Returns a copy with another value for {@link #repair()}. */
    public SrpConfig repair(Repair value) {
        return with(copy -> copy.repair = value);
    }

    /** The periods and timeouts, in nanoseconds. The descriptions give the defaults. */
    public static final class Timers extends ImmutableSettings<Timers> {
        private static final Timers DEFAULT = new Timers();

        private long keepalive = 30_000 * MS;
        private long heartbeat = 15_000 * MS;
        private long probeWait = 512 * MS;
        private long reflectionStage1 = 1024 * MS;
        private long reflectionStage2 = 2048 * MS;
        private long reflectionRetry = 256 * MS;
        private long soleReflectorWait = 1500 * MS;
        private long introFallback = 2048 * MS;
        private long poolBusy = 1024 * MS;
        private long queryAge = 2048 * MS;
        private long peerExpiry = 120_000 * MS;

        private Timers() {}

        /** Returns the length of a tick, 30 s (§4). */
        public long keepalive() {
            return keepalive;
        }

        /** Returns a copy with the given tick length. The heartbeat and the peer expiry scale in proportion. */
        public Timers keepalive(long value) {
            return with(copy -> {
                copy.keepalive = value;
                copy.heartbeat = value / 2;
                copy.peerExpiry = 4 * value;
            });
        }

        /**
         * Returns the interval between pings to connected peers; it must be shorter than the tick of a reference peer,
         * which drops a peer after one silent tick (§4 Q).
         */
        public long heartbeat() {
            return heartbeat;
        }

        /** Returns a copy with another value for {@link #heartbeat()}. */
        public Timers heartbeat(long value) {
            return with(copy -> copy.heartbeat = value);
        }

        /** Returns the wait for the probe responses of a reflection, 512 ms (§5). */
        public long probeWait() {
            return probeWait;
        }

        /** Returns a copy with another value for {@link #probeWait()}. */
        public Timers probeWait(long value) {
            return with(copy -> copy.probeWait = value);
        }

        /** Returns the timeout of the probing stage, 1024 ms. */
        public long reflectionStage1() {
            return reflectionStage1;
        }

        /** Returns a copy with another value for {@link #reflectionStage1()}. */
        public Timers reflectionStage1(long value) {
            return with(copy -> copy.reflectionStage1 = value);
        }

        /** Returns the timeout of the reflecting stage, 2048 ms. */
        public long reflectionStage2() {
            return reflectionStage2;
        }

        /** Returns a copy with another value for {@link #reflectionStage2()}. */
        public Timers reflectionStage2(long value) {
            return with(copy -> copy.reflectionStage2 = value);
        }

        /** Returns the unit of the backoff between reflection attempts, 256 ms (§4). */
        public long reflectionRetry() {
            return reflectionRetry;
        }

        /** Returns a copy with another value for {@link #reflectionRetry()}. */
        public Timers reflectionRetry(long value) {
            return with(copy -> copy.reflectionRetry = value);
        }

        /** Returns how long to wait for a second reflector before relying on a single one. */
        public long soleReflectorWait() {
            return soleReflectorWait;
        }

        /** Returns a copy with another value for {@link #soleReflectorWait()}. */
        public Timers soleReflectorWait(long value) {
            return with(copy -> copy.soleReflectorWait = value);
        }

        /** Returns the time after which an introduced peer is reached through its introducer, 2048 ms. */
        public long introFallback() {
            return introFallback;
        }

        /** Returns a copy with another value for {@link #introFallback()}. */
        public Timers introFallback(long value) {
            return with(copy -> copy.introFallback = value);
        }

        /** Returns how long a pool socket is reserved for one attempt, 1024 ms. */
        public long poolBusy() {
            return poolBusy;
        }

        /** Returns a copy with another value for {@link #poolBusy()}. */
        public Timers poolBusy(long value) {
            return with(copy -> copy.poolBusy = value);
        }

        /** Returns the maximum age of an accepted query, 2048 ms. */
        public long queryAge() {
            return queryAge;
        }

        /** Returns a copy with another value for {@link #queryAge()}. */
        public Timers queryAge(long value) {
            return with(copy -> copy.queryAge = value);
        }

        /** Returns how long a silent peer is retained, four ticks (§4 S). */
        public long peerExpiry() {
            return peerExpiry;
        }

        /** Returns a copy with another value for {@link #peerExpiry()}. */
        public Timers peerExpiry(long value) {
            return with(copy -> copy.peerExpiry = value);
        }
    }

    /** The bounds on all tables, queues and rates. Numbers in the descriptions are the defaults. */
    public static final class Limits extends ImmutableSettings<Limits> {
        private static final Limits DEFAULT = new Limits();

        /** The factor by which an indexed peer serves more peers. The next constant is the factor for its send rate. */
        private static final int INDEXED_PEERS = 64;

        private static final int INDEXED_RATE = 4;

        private int peers = 256;
        private long cacheBytes = 16_000_000;
        private int foreignClusterShare = 4;
        private int senderShare = 16;
        private int fragments = 1100;
        private int openCompositions = 64;
        private int gateEntries = 65_536;
        private int routeEntries = 4096;
        private int sendQueue = 8192;
        private int sendPerSecond = 8000;
        private int sendPerSecondPerPeer = 2000;
        private int receivePerSecond = 1024;
        private int receiveBurst = 2048;
        private int controlPerSecond = 200;
        private int controlBurst = 400;
        private int degree = 16;
        private int degreeMax = 24;
        private int pool = 256;
        private int openers = 1024;

        private Limits() {}

        /**
         * Returns the number of known peers, 256 (§4); an indexed peer serves 64 times as many, see {@link #indexed}.
         */
        public int peers() {
            return peers;
        }

        /** Returns a copy with the given number of known peers. */
        public Limits peers(int value) {
            return with(copy -> copy.peers = value);
        }

        /** Returns the size of the cache, 16 MB of encoded packets (§8). */
        public long cacheBytes() {
            return cacheBytes;
        }

        /** Returns a copy with the given cache size. */
        public Limits cacheBytes(long value) {
            return with(copy -> copy.cacheBytes = value);
        }

        /** Returns a divisor n: a cluster that is not joined may hold 1/n of a full cache. */
        public int foreignClusterShare() {
            return foreignClusterShare;
        }

        /** Returns a copy with another value for {@link #foreignClusterShare()}. */
        public Limits foreignClusterShare(int value) {
            return with(copy -> copy.foreignClusterShare = value);
        }

        /**
         * Returns a divisor n: the foreign packets from one address may hold 1/n of a full cache, and one foreign
         * cluster may displace as much of others.
         */
        public int senderShare() {
            return senderShare;
        }

        /** Returns a copy with another value for {@link #senderShare()}. */
        public Limits senderShare(int value) {
            return with(copy -> copy.senderShare = value);
        }

        /** Returns the number of fragments per message; an encrypted message of 1 MiB takes 1025. */
        public int fragments() {
            return fragments;
        }

        /** Returns a copy with another value for {@link #fragments()}. */
        public Limits fragments(int value) {
            return with(copy -> copy.fragments = value);
        }

        /** Returns the total number of STREAM messages that are being reassembled. */
        public int openCompositions() {
            return openCompositions;
        }

        /** Returns a copy with another value for {@link #openCompositions()}. */
        public Limits openCompositions(int value) {
            return with(copy -> copy.openCompositions = value);
        }

        /** Returns the number of packet ids remembered to detect duplicates. */
        public int gateEntries() {
            return gateEntries;
        }

        /** Returns a copy with another value for {@link #gateEntries()}. */
        public Limits gateEntries(int value) {
            return with(copy -> copy.gateEntries = value);
        }

        /** Returns the number of remembered query routes. */
        public int routeEntries() {
            return routeEntries;
        }

        /** Returns a copy with another value for {@link #routeEntries()}. */
        public Limits routeEntries(int value) {
            return with(copy -> copy.routeEntries = value);
        }

        /** Returns the total number of queued datagrams; the oldest of the lowest class is dropped first. */
        public int sendQueue() {
            return sendQueue;
        }

        /** Returns a copy with another value for {@link #sendQueue()}. */
        public Limits sendQueue(int value) {
            return with(copy -> copy.sendQueue = value);
        }

        /** Returns the total number of datagrams sent per second. */
        public int sendPerSecond() {
            return sendPerSecond;
        }

        /** Returns a copy with another value for {@link #sendPerSecond()}. */
        public Limits sendPerSecond(int value) {
            return with(copy -> copy.sendPerSecond = value);
        }

        /** Returns the number of datagrams sent per second to one endpoint. */
        public int sendPerSecondPerPeer() {
            return sendPerSecondPerPeer;
        }

        /** Returns a copy with another value for {@link #sendPerSecondPerPeer()}. */
        public Limits sendPerSecondPerPeer(int value) {
            return with(copy -> copy.sendPerSecondPerPeer = value);
        }

        /**
         * Returns the number of PUBLISH and JOIN packets accepted per second from one unconnected endpoint; the
         * reference implementation accepts 17 (§11).
         */
        public int receivePerSecond() {
            return receivePerSecond;
        }

        /** Returns a copy with another value for {@link #receivePerSecond()}. */
        public Limits receivePerSecond(int value) {
            return with(copy -> copy.receivePerSecond = value);
        }

        /** Returns the burst size for PUBLISH and JOIN packets. */
        public int receiveBurst() {
            return receiveBurst;
        }

        /** Returns a copy with another value for {@link #receiveBurst()}. */
        public Limits receiveBurst(int value) {
            return with(copy -> copy.receiveBurst = value);
        }

        /** Returns the number of other datagrams accepted per second from one endpoint. */
        public int controlPerSecond() {
            return controlPerSecond;
        }

        /** Returns a copy with another value for {@link #controlPerSecond()}. */
        public Limits controlPerSecond(int value) {
            return with(copy -> copy.controlPerSecond = value);
        }

        /** Returns the burst size for other datagrams. */
        public int controlBurst() {
            return controlBurst;
        }

        /** Returns a copy with another value for {@link #controlBurst()}. */
        public Limits controlBurst(int value) {
            return with(copy -> copy.controlBurst = value);
        }

        /** Returns the number of connections to seek; beyond it, introductions are ignored. */
        public int degree() {
            return degree;
        }

        /**
         * Returns the number of connections to accept from peers that understand a refusal; equal degrees give peers
         * equal chances of being relayed to.
         */
        public int degreeMax() {
            return degreeMax;
        }

        /** Returns the number of sockets for NAT traversal, 256 (§6). */
        public int pool() {
            return pool;
        }

        /** Returns a copy with another value for {@link #pool()}. */
        public Limits pool(int value) {
            return with(copy -> copy.pool = value);
        }

        /** Returns the number of ports opened in a NAT traversal, 1024 (§6). */
        public int openers() {
            return openers;
        }

        /** Returns a copy with another value for {@link #openers()}. */
        public Limits openers(int value) {
            return with(copy -> copy.openers = value);
        }

        /** Returns these limits scaled for an indexed peer, which by default serves 16,384 peers. */
        public Limits indexed() {
            return with(copy -> {
                copy.peers = times(peers, INDEXED_PEERS);
                copy.sendPerSecond = times(sendPerSecond, INDEXED_RATE);
            });
        }

        private static int times(int value, int factor) {
            return (int) Math.min(Integer.MAX_VALUE, (long) factor * value);
        }

        /**
         * Returns a copy with the given numbers of connections to seek and to accept. With 0, the peer seeks no
         * connections.
         */
        public Limits degree(int wanted, int accepted) {
            return with(copy -> {
                copy.degree = wanted;
                copy.degreeMax = accepted;
            });
        }
    }

    /** The forwarding parameters (§9). */
    public static final class Relay extends ImmutableSettings<Relay> {
        private static final Relay DEFAULT = new Relay();

        private int fanout = 3;
        private boolean indexed = true;
        private boolean sameCluster = true;
        private int joinIntroHops = 1;
        private int joinRelayHops = 3;
        private int introsPerJoin = 3;

        private Relay() {}

        /** Returns the number of random peers to which a packet is sent; 3 by default. */
        public int fanout() {
            return fanout;
        }

        /** Returns a copy with another value for {@link #fanout()}. */
        public Relay fanout(int value) {
            return with(copy -> copy.fanout = value);
        }

        /** Returns whether to add an indexed peer if none was drawn. */
        public boolean indexed() {
            return indexed;
        }

        /** Returns a copy with another value for {@link #indexed()}. */
        public Relay indexed(boolean value) {
            return with(copy -> copy.indexed = value);
        }

        /** Returns whether to add a peer of the packet's cluster. */
        public boolean sameCluster() {
            return sameCluster;
        }

        /** Returns a copy with another value for {@link #sameCluster()}. */
        public Relay sameCluster(boolean value) {
            return with(copy -> copy.sameCluster = value);
        }

        /** Returns the maximum hop count of a JOIN for which introductions are made. */
        public int joinIntroHops() {
            return joinIntroHops;
        }

        /** Returns a copy with another value for {@link #joinIntroHops()}. */
        public Relay joinIntroHops(int value) {
            return with(copy -> copy.joinIntroHops = value);
        }

        /** Returns the number of hops over which a JOIN is relayed. */
        public int joinRelayHops() {
            return joinRelayHops;
        }

        /** Returns a copy with another value for {@link #joinRelayHops()}. */
        public Relay joinRelayHops(int value) {
            return with(copy -> copy.joinRelayHops = value);
        }

        /** Returns the number of peers introduced per JOIN. */
        public int introsPerJoin() {
            return introsPerJoin;
        }

        /** Returns a copy with another value for {@link #introsPerJoin()}. */
        public Relay introsPerJoin(int value) {
            return with(copy -> copy.introsPerJoin = value);
        }

        /** Returns a copy that forwards to exactly {@code fanout} random peers and no others. */
        public Relay plain() {
            return with(copy -> {
                copy.indexed = false;
                copy.sameCluster = false;
            });
        }
    }

    /** The parameters for detecting and recovering missed packets. Times are in nanoseconds. */
    public static final class Repair extends ImmutableSettings<Repair> {
        private static final Repair DEFAULT = new Repair();

        private boolean firstContactSync = true;
        private boolean antiEntropy = true;
        private long activePeriod = 800 * MS;
        private long idlePeriod = 10_000 * MS;
        private long activeFor = 10_000 * MS;
        private boolean gaps = true;
        private long syncWindow = 6000 * MS;
        private boolean rebroadcast = true;

        private Repair() {}

        /** Returns whether caches are compared on first contact, as in the reference implementation. */
        public boolean firstContactSync() {
            return firstContactSync;
        }

        /** Returns a copy with another value for {@link #firstContactSync()}. */
        public Repair firstContactSync(boolean value) {
            return with(copy -> copy.firstContactSync = value);
        }

        /** Returns whether caches are periodically compared with a random neighbour. */
        public boolean antiEntropy() {
            return antiEntropy;
        }

        /** Returns a copy with the periodic cache comparison on or off. */
        public Repair antiEntropy(boolean on) {
            return with(copy -> copy.antiEntropy = on);
        }

        /** Returns the comparison period after recent packets. */
        public long activePeriod() {
            return activePeriod;
        }

        /** Returns a copy with another value for {@link #activePeriod()}. */
        public Repair activePeriod(long value) {
            return with(copy -> copy.activePeriod = value);
        }

        /** Returns the comparison period when the network is idle. */
        public long idlePeriod() {
            return idlePeriod;
        }

        /** Returns a copy with another value for {@link #idlePeriod()}. */
        public Repair idlePeriod(long value) {
            return with(copy -> copy.idlePeriod = value);
        }

        /** Returns how long the short period applies after a new packet. */
        public long activeFor() {
            return activeFor;
        }

        /** Returns a copy with another value for {@link #activeFor()}. */
        public Repair activeFor(long value) {
            return with(copy -> copy.activeFor = value);
        }

        /** Returns whether missing predecessors and fragments are requested. */
        public boolean gaps() {
            return gaps;
        }

        /** Returns a copy with another value for {@link #gaps()}. */
        public Repair gaps(boolean value) {
            return with(copy -> copy.gaps = value);
        }

        /** Returns the minimum interval between two full comparisons with a reference peer; 6 s by default (§4). */
        public long syncWindow() {
            return syncWindow;
        }

        /** Returns a copy with another value for {@link #syncWindow()}. */
        public Repair syncWindow(long value) {
            return with(copy -> copy.syncWindow = value);
        }

        /** Returns whether packets are multicast once more when they expire (§4 S). */
        public boolean rebroadcast() {
            return rebroadcast;
        }

        /** Returns a copy with another value for {@link #rebroadcast()}. */
        public Repair rebroadcast(boolean value) {
            return with(copy -> copy.rebroadcast = value);
        }

        /** Returns a copy without cache comparisons and gap requests, so that delivery relies on multicast alone. */
        public Repair none() {
            return with(copy -> {
                copy.firstContactSync = false;
                copy.antiEntropy = false;
                copy.gaps = false;
            });
        }
    }
}

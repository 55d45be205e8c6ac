package dev.starling.config;

import static dev.starling.internal.core.util.Nanos.MINUTE;
import static dev.starling.internal.core.util.Nanos.MS;
import static dev.starling.internal.core.util.Nanos.SECOND;

/**
 * The configuration of the swarm. Times are in nanoseconds. The comparisons refer to go-libp2p and js-libp2p as of mid
 * 2026.
 */
public final class SwarmConfig extends ImmutableSettings<SwarmConfig> {
    /** Strict limits after go-libp2p. A peer uses {@link #ofMany} instead, with a number that follows its heap. */
    public static final SwarmConfig STRICT = new SwarmConfig();

    private Dialing dialing = Dialing.DEFAULT;
    private Inbound inbound = Inbound.DEFAULT;
    private Connections connections = Connections.DEFAULT;

    private SwarmConfig() {}

    /** Returns the settings for outbound connections. */
    public Dialing dialing() {
        return dialing;
    }

    /** Returns a copy with another value for {@link #dialing()}. */
    public SwarmConfig dialing(Dialing value) {
        return with(copy -> copy.dialing = value);
    }

    /** Returns the limits on inbound connections before they are authenticated. */
    public Inbound inbound() {
        return inbound;
    }

    /** Returns a copy with another value for {@link #inbound()}. */
    public SwarmConfig inbound(Inbound value) {
        return with(copy -> copy.inbound = value);
    }

    /** Returns the limits on established connections, and the trimming policy. */
    public Connections connections() {
        return connections;
    }

    /** Returns a copy with another value for {@link #connections()}. */
    public SwarmConfig connections(Connections value) {
        return with(copy -> copy.connections = value);
    }

    /**
     * Returns a configuration for a host that serves many peers. One address may use all free capacity, because an office, a
     * carrier-grade NAT or a proxy may share it. When the capacity runs out, the address with the most connections loses one.
     *
     * @param peers the number of inbound connections, at least 64. Half as many may be outbound, and at least 128
     */
    public static SwarmConfig ofMany(int peers) {
        require(peers >= 64, "the number of peers must be at least 64, not " + peers);
        int pending = Math.max(peers / 8, Math.clamp(peers / 2, STRICT.inbound.pendingMax, 1024));
        // A full table must still admit a handshake, so that the eviction policy decides.
        int ofAddress = peers + pending;
        Inbound in = STRICT.inbound
                .pendingMax(pending)
                .perAddressMax(ofAddress)
                .perSiteMax(ofAddress)
                .addressPeriodNs(SECOND / 50)
                .addressBurst(ofAddress)
                .sitePeriodNs(SECOND / 50)
                .siteBurst(ofAddress);
        Connections all = STRICT.connections;
        int out = Math.max(all.outMax, peers / 2);
        DialLimits dials = STRICT.dialing.limits;
        return STRICT.dialing(STRICT.dialing.limits(dials.connectsMax(Math.max(dials.connectsMax, peers))))
                .inbound(in)
                .connections(all.limits(peers + out, peers, out)
                        .trimming(all.trimming.inbound(marksBelow(peers)).outbound(marksBelow(out)))
                        .taggedMax(Math.max(all.taggedMax, 2 * peers)));
    }

    private static Watermarks marksBelow(int limit) {
        return new Watermarks(limit - limit / 16, limit - limit / 8);
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }

    /** The settings for outbound connections. */
    public static final class Dialing extends ImmutableSettings<Dialing> {
        private static final Dialing DEFAULT = new Dialing();

        private DialLimits limits = DialLimits.DEFAULT;
        private DialTiming timing = DialTiming.DEFAULT;
        private BackOff backOff = BackOff.DEFAULT;

        private Dialing() {}

        /** Returns the limits on concurrent dials. */
        public DialLimits limits() {
            return limits;
        }

        /** Returns a copy with another value for {@link #limits()}. */
        public Dialing limits(DialLimits value) {
            return with(copy -> copy.limits = value);
        }

        /** Returns the delays and timeouts of the staggered dials to one peer. */
        public DialTiming timing() {
            return timing;
        }

        /** Returns a copy with another value for {@link #timing()}. */
        public Dialing timing(DialTiming value) {
            return with(copy -> copy.timing = value);
        }

        /** Returns the backoff after failed dials. */
        public BackOff backOff() {
            return backOff;
        }

        /** Returns a copy with another value for {@link #backOff()}. */
        public Dialing backOff(BackOff value) {
            return with(copy -> copy.backOff = value);
        }
    }

    /** The limits on concurrent dials. */
    public static final class DialLimits extends ImmutableSettings<DialLimits> {
        private static final DialLimits DEFAULT = new DialLimits();

        private int addressesMax = 25;
        private int dialsMax = 100;
        private int dialsPerPeerMax = 8;
        private int connectsMax = 1024;

        private DialLimits() {}

        @Override
        protected void validate() {
            require(
                    addressesMax > 0 && dialsMax > 0 && dialsPerPeerMax > 0 && connectsMax > 0,
                    "all dial limits must be at least 1, but they are addressesMax " + addressesMax + ", dialsMax "
                            + dialsMax + ", dialsPerPeerMax " + dialsPerPeerMax + ", connectsMax " + connectsMax);
        }

        /** Returns the maximum number of addresses that are dialed for one connection; 25 as in js-libp2p. */
        public int addressesMax() {
            return addressesMax;
        }

        /** Returns a copy with another value for {@link #addressesMax()}. */
        public DialLimits addressesMax(int value) {
            return with(copy -> copy.addressesMax = value);
        }

        /** Returns the maximum number of dials in flight; 100 as in js-libp2p. */
        public int dialsMax() {
            return dialsMax;
        }

        /** Returns a copy with another value for {@link #dialsMax()}. */
        public DialLimits dialsMax(int value) {
            return with(copy -> copy.dialsMax = value);
        }

        /** Returns the maximum number of dials in flight to one peer; 8 as in go-libp2p. */
        public int dialsPerPeerMax() {
            return dialsPerPeerMax;
        }

        /** Returns a copy with another value for {@link #dialsPerPeerMax()}. */
        public DialLimits dialsPerPeerMax(int value) {
            return with(copy -> copy.dialsPerPeerMax = value);
        }

        /** Returns the maximum number of pending connect requests; js-libp2p allows 500. */
        public int connectsMax() {
            return connectsMax;
        }

        /** Returns a copy with another value for {@link #connectsMax()}. */
        public DialLimits connectsMax(int value) {
            return with(copy -> copy.connectsMax = value);
        }
    }

    /** The delays and timeouts of the staggered dials to one peer. */
    public static final class DialTiming extends ImmutableSettings<DialTiming> {
        private static final DialTiming DEFAULT = new DialTiming();

        private long attemptDelayNs = 250 * MS;
        private long localAttemptDelayNs = 30 * MS;
        private long relayDelayNs = 500 * MS;
        private long attemptTimeoutNs = 10 * SECOND;
        private long localAttemptTimeoutNs = 5 * SECOND;

        private DialTiming() {}

        @Override
        protected void validate() {
            require(
                    attemptDelayNs > 0
                            && localAttemptDelayNs > 0
                            && relayDelayNs >= 0
                            && attemptTimeoutNs > 0
                            && localAttemptTimeoutNs > 0,
                    "the dial delays and timeouts must be positive; only relayDelayNs may be 0, but they"
                            + " are attemptDelayNs " + attemptDelayNs + ", localAttemptDelayNs " + localAttemptDelayNs
                            + ", relayDelayNs "
                            + relayDelayNs + ", attemptTimeoutNs " + attemptTimeoutNs + ", localAttemptTimeoutNs "
                            + localAttemptTimeoutNs);
        }

        /** Returns the delay between two attempts; 250 ms (RFC 8305 section 8). */
        public long attemptDelayNs() {
            return attemptDelayNs;
        }

        /** Returns a copy with another value for {@link #attemptDelayNs()}. */
        public DialTiming attemptDelayNs(long value) {
            return with(copy -> copy.attemptDelayNs = value);
        }

        /** Returns the same delay for private and loopback addresses; 30 ms as in go-libp2p. */
        public long localAttemptDelayNs() {
            return localAttemptDelayNs;
        }

        /** Returns a copy with another value for {@link #localAttemptDelayNs()}. */
        public DialTiming localAttemptDelayNs(long value) {
            return with(copy -> copy.localAttemptDelayNs = value);
        }

        /** Returns the delay of relayed addresses if there are direct ones; 500 ms as in go-libp2p. */
        public long relayDelayNs() {
            return relayDelayNs;
        }

        /** Returns a copy with another value for {@link #relayDelayNs()}. */
        public DialTiming relayDelayNs(long value) {
            return with(copy -> copy.relayDelayNs = value);
        }

        /**
         * Returns the timeout of one attempt including the upgrade, which applies while other addresses wait for its
         * slot; go-libp2p uses 15 s and js-libp2p 6 s.
         */
        public long attemptTimeoutNs() {
            return attemptTimeoutNs;
        }

        /** Returns a copy with another value for {@link #attemptTimeoutNs()}. */
        public DialTiming attemptTimeoutNs(long value) {
            return with(copy -> copy.attemptTimeoutNs = value);
        }

        /** Returns the same timeout for a private or loopback address; 5 s as in go-libp2p. */
        public long localAttemptTimeoutNs() {
            return localAttemptTimeoutNs;
        }

        /** Returns a copy with another value for {@link #localAttemptTimeoutNs()}. */
        public DialTiming localAttemptTimeoutNs(long value) {
            return with(copy -> copy.localAttemptTimeoutNs = value);
        }
    }

    /** The backoff after failed dials. */
    public static final class BackOff extends ImmutableSettings<BackOff> {
        private static final BackOff DEFAULT = new BackOff();

        private long firstNs = SECOND;
        private long maxNs = 5 * MINUTE;
        private int entriesMax = 4096;
        private long probePeriodNs = SECOND;
        private int probeBurst = 3;
        private int blackHoleAfter = 20;

        private BackOff() {}

        @Override
        protected void validate() {
            require(
                    firstNs > 0 && maxNs >= firstNs && maxNs < Long.MAX_VALUE / 4 && entriesMax > 0,
                    "the dial backoff must satisfy 0 < firstNs <= maxNs < Long.MAX_VALUE / 4 and"
                            + " entriesMax > 0, but they are firstNs " + firstNs + ", maxNs " + maxNs + ", entriesMax "
                            + entriesMax);
            require(
                    probePeriodNs > 0 && probeBurst > 0 && blackHoleAfter > 0,
                    "probePeriodNs, probeBurst and blackHoleAfter must be positive, not " + probePeriodNs + ", "
                            + probeBurst + " and " + blackHoleAfter);
        }

        /** Returns the backoff after the first failure. */
        public long firstNs() {
            return firstNs;
        }

        /** Returns the limit up to which the backoff doubles; go-libp2p's backoff ranges from 5 s to 5 min. */
        public long maxNs() {
            return maxNs;
        }

        /** Returns a copy with other values for {@link #firstNs()} and {@link #maxNs()}. */
        public BackOff range(long firstNs, long maxNs) {
            return with(copy -> {
                copy.firstNs = firstNs;
                copy.maxNs = maxNs;
            });
        }

        /** Returns the maximum number of tracked failures. */
        public int entriesMax() {
            return entriesMax;
        }

        /** Returns a copy with another value for {@link #entriesMax()}. */
        public BackOff entriesMax(int value) {
            return with(copy -> copy.entriesMax = value);
        }

        /**
         * Returns the minimum average interval between dials to an unverified address, under any peer id; 1 s. It
         * limits the use of this host for attacks on third parties.
         */
        public long probePeriodNs() {
            return probePeriodNs;
        }

        /** Returns a copy with another value for {@link #probePeriodNs()}. */
        public BackOff probePeriodNs(long value) {
            return with(copy -> copy.probePeriodNs = value);
        }

        /** Returns the burst size of that rate limit. */
        public int probeBurst() {
            return probeBurst;
        }

        /** Returns a copy with another value for {@link #probeBurst()}. */
        public BackOff probeBurst(int value) {
            return with(copy -> copy.probeBurst = value);
        }

        /** Returns the number of consecutive unanswered attempts after which public IPv6 counts as a black hole. */
        public int blackHoleAfter() {
            return blackHoleAfter;
        }

        /** Returns a copy with another value for {@link #blackHoleAfter()}. */
        public BackOff blackHoleAfter(int value) {
            return with(copy -> copy.blackHoleAfter = value);
        }
    }

    /** The limits on inbound connections before they are authenticated. */
    public static final class Inbound extends ImmutableSettings<Inbound> {
        private static final Inbound DEFAULT = new Inbound();

        private int pendingMax = 64;
        private long upgradeTimeoutNs = 10 * SECOND;
        private long evictionGraceNs = SECOND;
        private int perAddressMax = 8;
        private int perSiteMax = 64;
        private long addressPeriodNs = 5 * SECOND;
        private int addressBurst = 16;
        private long sitePeriodNs = 2 * SECOND;
        private int siteBurst = 80;
        private int prefixesMax = 8192;
        private boolean treatLoopbackAsPublic = false;

        private Inbound() {}

        @Override
        protected void validate() {
            require(
                    pendingMax >= 0 && upgradeTimeoutNs > 0 && evictionGraceNs >= 0,
                    "upgradeTimeoutNs must be positive, and pendingMax and evictionGraceNs must not be negative, but they"
                            + " are upgradeTimeoutNs " + upgradeTimeoutNs + ", pendingMax " + pendingMax
                            + ", evictionGraceNs " + evictionGraceNs);
            require(
                    perAddressMax >= 0 && perSiteMax >= 0 && prefixesMax > 0,
                    "prefixesMax must be positive, and perAddressMax and perSiteMax must not be negative,"
                            + " but they are prefixesMax " + prefixesMax + ", perAddressMax " + perAddressMax
                            + ", perSiteMax " + perSiteMax);
            require(
                    addressPeriodNs > 0 && addressBurst > 0 && sitePeriodNs > 0 && siteBurst > 0,
                    "the periods and burst sizes for inbound connections must be positive, but they are"
                            + " addressPeriodNs " + addressPeriodNs + ", addressBurst " + addressBurst
                            + ", sitePeriodNs " + sitePeriodNs + ", siteBurst " + siteBurst);
        }

        /** Returns the maximum number of concurrent upgrades. */
        public int pendingMax() {
            return pendingMax;
        }

        /** Returns a copy with the given limit on concurrent upgrades. */
        public Inbound pendingMax(int value) {
            return with(copy -> copy.pendingMax = value);
        }

        /** Returns the timeout from accepting the byte stream until authentication. */
        public long upgradeTimeoutNs() {
            return upgradeTimeoutNs;
        }

        /** Returns a copy with another value for {@link #upgradeTimeoutNs()}. */
        public Inbound upgradeTimeoutNs(long value) {
            return with(copy -> copy.upgradeTimeoutNs = value);
        }

        /**
         * Returns the minimum age at which a pending connection may be evicted for a new one; honest peers finish
         * sooner.
         */
        public long evictionGraceNs() {
            return evictionGraceNs;
        }

        /** Returns a copy with another value for {@link #evictionGraceNs()}. */
        public Inbound evictionGraceNs(long value) {
            return with(copy -> copy.evictionGraceNs = value);
        }

        /**
         * Returns the maximum number of connections, pending or established, from one IPv4 address or IPv6 /56; 8 as in
         * go-libp2p.
         */
        public int perAddressMax() {
            return perAddressMax;
        }

        /** Returns a copy with another value for {@link #perAddressMax()}. */
        public Inbound perAddressMax(int value) {
            return with(copy -> copy.perAddressMax = value);
        }

        /** Returns the same limit for an IPv6 /48; 64 as in go-libp2p. */
        public int perSiteMax() {
            return perSiteMax;
        }

        /** Returns a copy with another value for {@link #perSiteMax()}. */
        public Inbound perSiteMax(int value) {
            return with(copy -> copy.perSiteMax = value);
        }

        /**
         * Returns the minimum average interval between new connections from one IPv4 address or IPv6 /56; 5 s as in
         * go-libp2p.
         */
        public long addressPeriodNs() {
            return addressPeriodNs;
        }

        /** Returns a copy with another value for {@link #addressPeriodNs()}. */
        public Inbound addressPeriodNs(long value) {
            return with(copy -> copy.addressPeriodNs = value);
        }

        /** Returns the burst size of that rate limit; 16 as in go-libp2p. */
        public int addressBurst() {
            return addressBurst;
        }

        /** Returns a copy with another value for {@link #addressBurst()}. */
        public Inbound addressBurst(int value) {
            return with(copy -> copy.addressBurst = value);
        }

        /** Returns the same interval for an IPv6 /48; 2 s as in go-libp2p. */
        public long sitePeriodNs() {
            return sitePeriodNs;
        }

        /** Returns a copy with another value for {@link #sitePeriodNs()}. */
        public Inbound sitePeriodNs(long value) {
            return with(copy -> copy.sitePeriodNs = value);
        }

        /** Returns the burst size for an IPv6 /48; 80 as in go-libp2p. */
        public int siteBurst() {
            return siteBurst;
        }

        /** Returns a copy with another value for {@link #siteBurst()}. */
        public Inbound siteBurst(int value) {
            return with(copy -> copy.siteBurst = value);
        }

        /** Returns the maximum number of prefixes whose rate is tracked, and of bans of each kind. */
        public int prefixesMax() {
            return prefixesMax;
        }

        /** Returns a copy with another value for {@link #prefixesMax()}. */
        public Inbound prefixesMax(int value) {
            return with(copy -> copy.prefixesMax = value);
        }

        /** Returns whether the per-address limits also apply to 127/8 and ::1. */
        public boolean treatLoopbackAsPublic() {
            return treatLoopbackAsPublic;
        }

        /** Returns a copy in which the per-address limits do or do not apply to loopback. */
        public Inbound treatLoopbackAsPublic(boolean value) {
            return with(copy -> copy.treatLoopbackAsPublic = value);
        }
    }

    /** The limits on established connections. */
    public static final class Connections extends ImmutableSettings<Connections> {
        private static final Connections DEFAULT = new Connections();

        private int max = 256;
        private int inMax = 160;
        private int outMax = 128;
        private int perPeerMax = 8;
        private Trimming trimming = Trimming.DEFAULT;
        private long duplicateIdleNs = 5 * SECOND;
        private int taggedMax = 4096;

        private Connections() {}

        @Override
        protected void validate() {
            require(
                    max > 0 && inMax >= 0 && outMax >= 0 && perPeerMax > 0,
                    "max and perPeerMax must be positive, and inMax and outMax must not be negative, but"
                            + " they are max " + max + ", perPeerMax " + perPeerMax + ", inMax " + inMax + ", outMax "
                            + outMax);
            require(
                    duplicateIdleNs > 0 && taggedMax > 0,
                    "duplicateIdleNs and taggedMax must be positive, not " + duplicateIdleNs + " and " + taggedMax);
        }

        /** Returns the maximum total number of connections. */
        public int max() {
            return max;
        }

        /** Returns the maximum number of inbound connections. */
        public int inMax() {
            return inMax;
        }

        /** Returns the maximum number of outbound connections. */
        public int outMax() {
            return outMax;
        }

        /** Returns the maximum number of connections with one peer, in both directions together. */
        public int perPeerMax() {
            return perPeerMax;
        }

        /** Returns a copy with the given limit on connections with one peer. */
        public Connections perPeerMax(int value) {
            return with(copy -> copy.perPeerMax = value);
        }

        /** Returns the policy for closing unneeded connections. */
        public Trimming trimming() {
            return trimming;
        }

        /** Returns a copy with the given trimming policy. */
        public Connections trimming(Trimming value) {
            return with(copy -> copy.trimming = value);
        }

        /** Returns the idle time after which a redundant connection to a peer is closed. */
        public long duplicateIdleNs() {
            return duplicateIdleNs;
        }

        /** Returns a copy with another value for {@link #duplicateIdleNs()}. */
        public Connections duplicateIdleNs(long value) {
            return with(copy -> copy.duplicateIdleNs = value);
        }

        /** Returns the maximum number of tagged peers, and of tags per peer. */
        public int taggedMax() {
            return taggedMax;
        }

        /** Returns a copy with another value for {@link #taggedMax()}. */
        public Connections taggedMax(int value) {
            return with(copy -> copy.taggedMax = value);
        }

        /** Returns a copy with the given limits on all, inbound and outbound connections. */
        public Connections limits(int all, int in, int out) {
            return with(copy -> {
                copy.max = all;
                copy.inMax = in;
                copy.outMax = out;
            });
        }
    }

    /**
     * The policy for closing idle connections. Each direction has its own watermarks, so that inbound connections
     * never displace outbound ones. go-libp2p uses 192 and 160 for both directions together.
     */
    public static final class Trimming extends ImmutableSettings<Trimming> {
        private static final Trimming DEFAULT = new Trimming();

        private Watermarks inbound = new Watermarks(128, 104);
        private Watermarks outbound = new Watermarks(96, 80);
        private long graceNs = 20 * SECOND;
        private long silenceNs = 10 * SECOND;

        private Trimming() {}

        @Override
        protected void validate() {
            require(
                    graceNs >= 0 && silenceNs > 0,
                    "silenceNs must be positive, and graceNs must not be negative, but they are silenceNs " + silenceNs
                            + ", graceNs " + graceNs);
        }

        /** Returns the watermarks for inbound connections. */
        public Watermarks inbound() {
            return inbound;
        }

        /** Returns a copy with another value for {@link #inbound()}. */
        public Trimming inbound(Watermarks value) {
            return with(copy -> copy.inbound = value);
        }

        /** Returns the watermarks for outbound connections. */
        public Watermarks outbound() {
            return outbound;
        }

        /** Returns a copy with another value for {@link #outbound()}. */
        public Trimming outbound(Watermarks value) {
            return with(copy -> copy.outbound = value);
        }

        /** Returns the grace period in which a new connection is neither counted nor trimmed; 20 s as in go-libp2p. */
        public long graceNs() {
            return graceNs;
        }

        /** Returns a copy with another value for {@link #graceNs()}. */
        public Trimming graceNs(long value) {
            return with(copy -> copy.graceNs = value);
        }

        /** Returns the minimum interval between two trimming rounds; 10 s as in go-libp2p. */
        public long silenceNs() {
            return silenceNs;
        }

        /** Returns a copy with another value for {@link #silenceNs()}. */
        public Trimming silenceNs(long value) {
            return with(copy -> copy.silenceNs = value);
        }
    }

    /**
     * A pair of watermarks.
     *
     * @param high the number of connections above which trimming starts
     * @param low the number of connections that remain after trimming
     */
    public record Watermarks(int high, int low) {
        /** Checks the bounds. */
        public Watermarks {
            require(
                    low >= 0 && high >= low,
                    "the watermarks must satisfy 0 <= low <= high, but they are low " + low + ", high " + high);
        }
    }
}

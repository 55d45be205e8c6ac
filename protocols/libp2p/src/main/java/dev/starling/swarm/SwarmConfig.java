package dev.starling.swarm;

import static dev.starling.util.Nanos.MINUTE;
import static dev.starling.util.Nanos.MS;
import static dev.starling.util.Nanos.SECOND;

/**
 * The configuration of the swarm. Times are in nanoseconds. The comparisons refer to go-libp2p and js-libp2p as of mid
 * 2026.
 *
 * @param dialing the settings for outbound connections
 * @param inbound the limits on inbound connections before they are authenticated
 * @param connections the limits on established connections, and the trimming policy
 */
public record SwarmConfig(Dialing dialing, Inbound inbound, Connections connections) {
    /** Strict limits after go-libp2p. A peer uses {@link #ofMany} instead, with a number that follows its heap. */
    public static final SwarmConfig DEFAULT = new SwarmConfig(Dialing.DEFAULT, Inbound.DEFAULT, Connections.DEFAULT);

    /**
     * Returns a configuration for a host that serves many peers. One address may use all free capacity, because an office, a
     * carrier-grade NAT or a proxy may share it. When the capacity runs out, the address with the most connections loses one.
     *
     * @param peers the number of inbound connections, at least 64. Half as many may be outbound, and at least 128
     */
    public static SwarmConfig ofMany(int peers) {
        Check.require(peers >= 64, "the number of peers must be at least 64, not " + peers);
        Inbound in = Inbound.DEFAULT;
        int pending = Math.max(peers / 8, Math.clamp(peers / 2, in.pendingMax, 1024));
        // A full table must still admit a handshake, so that the eviction policy decides.
        int ofAddress = peers + pending;
        Inbound inboundLimits = new Inbound(
                pending,
                in.pendingNs,
                in.youngNs,
                ofAddress,
                ofAddress,
                SECOND / 50,
                ofAddress,
                SECOND / 50,
                ofAddress,
                in.prefixesMax,
                in.treatLoopbackAsPublic);
        Connections all = Connections.DEFAULT;
        int out = Math.max(all.outMax, peers / 2);
        DialLimits dials = DialLimits.DEFAULT;
        return new SwarmConfig(
                new Dialing(
                        new DialLimits(
                                dials.addressesMax,
                                dials.dialsMax,
                                dials.dialsOfPeerMax,
                                Math.max(dials.connectsMax, peers)),
                        Pace.DEFAULT,
                        BackOff.DEFAULT),
                inboundLimits,
                new Connections(
                        peers + out,
                        peers,
                        out,
                        all.perPeerMax,
                        new Trimming(marksBelow(peers), marksBelow(out), all.trimming.graceNs, all.trimming.silenceNs),
                        all.duplicateIdleNs,
                        Math.max(all.taggedMax, 2 * peers)));
    }

    private static Marks marksBelow(int limit) {
        return new Marks(limit - limit / 16, limit - limit / 8);
    }

    public SwarmConfig dialing(Dialing value) {
        return new SwarmConfig(value, inbound, connections);
    }

    public SwarmConfig inbound(Inbound value) {
        return new SwarmConfig(dialing, value, connections);
    }

    public SwarmConfig connections(Connections value) {
        return new SwarmConfig(dialing, inbound, value);
    }

    /**
     * A separate class for the checks. Otherwise, creating a nested record first would initialize the outer record,
     * whose defaults need that nested record.
     */
    private static final class Check {
        static void require(boolean condition, String message) {
            if (!condition) {
                throw new IllegalArgumentException(message);
            }
        }
    }

    /**
     * The settings for outbound connections.
     *
     * @param limits the limits on concurrent dials
     * @param pace the delays and timeouts within one race
     * @param backOff the backoff after failed dials
     */
    public record Dialing(DialLimits limits, Pace pace, BackOff backOff) {
        static final Dialing DEFAULT = new Dialing(DialLimits.DEFAULT, Pace.DEFAULT, BackOff.DEFAULT);
    }

    /**
     * The limits on concurrent dials.
     *
     * @param addressesMax the maximum number of addresses in one race; 25 as in js-libp2p
     * @param dialsMax the maximum number of dials in flight; 100 as in js-libp2p
     * @param dialsOfPeerMax the maximum number of dials in flight to one peer; 8 as in go-libp2p
     * @param connectsMax the maximum number of pending connect requests; js-libp2p allows 500
     */
    public record DialLimits(int addressesMax, int dialsMax, int dialsOfPeerMax, int connectsMax) {
        static final DialLimits DEFAULT = new DialLimits(25, 100, 8, 1024);

        /** Checks the bounds. */
        public DialLimits {
            Check.require(
                    addressesMax > 0 && dialsMax > 0 && dialsOfPeerMax > 0 && connectsMax > 0,
                    "all dial limits must be at least 1, but they are addressesMax " + addressesMax + ", dialsMax "
                            + dialsMax + ", dialsOfPeerMax " + dialsOfPeerMax + ", connectsMax " + connectsMax);
        }
    }

    /**
     * The delays and timeouts within one race.
     *
     * @param nextNs the delay between two attempts; 250 ms (RFC 8305 section 8)
     * @param nextLocalNs the same delay for private and loopback addresses; 30 ms as in go-libp2p
     * @param relayAfterNs the delay of relayed addresses if there are direct ones; 500 ms as in go-libp2p
     * @param attemptNs the timeout of one attempt including the upgrade, which applies while other addresses wait for
     *     its slot; go-libp2p uses 15 s and js-libp2p 6 s
     * @param attemptLocalNs the same timeout for a private or loopback address; 5 s as in go-libp2p
     */
    public record Pace(long nextNs, long nextLocalNs, long relayAfterNs, long attemptNs, long attemptLocalNs) {
        static final Pace DEFAULT = new Pace(250 * MS, 30 * MS, 500 * MS, 10 * SECOND, 5 * SECOND);

        /** Checks the bounds. */
        public Pace {
            Check.require(
                    nextNs > 0 && nextLocalNs > 0 && relayAfterNs >= 0 && attemptNs > 0 && attemptLocalNs > 0,
                    "the dial delays and timeouts must be positive; only relayAfterNs may be 0, but they"
                            + " are nextNs " + nextNs + ", nextLocalNs " + nextLocalNs + ", relayAfterNs "
                            + relayAfterNs + ", attemptNs " + attemptNs + ", attemptLocalNs " + attemptLocalNs);
        }
    }

    /**
     * The backoff after failed dials.
     *
     * @param firstNs the backoff after the first failure
     * @param maxNs the limit up to which the backoff doubles; go-libp2p's backoff ranges from 5 s to 5 min
     * @param entriesMax the maximum number of tracked failures
     * @param probePeriodNs the minimum average interval between dials to an unverified address, under any peer id; 1 s.
     *     It limits the use of this host for attacks on third parties
     * @param probeBurst the burst size of that rate limit
     * @param blackHoleAfter the number of consecutive unanswered attempts after which public IPv6 counts as a black
     *     hole
     */
    public record BackOff(
            long firstNs, long maxNs, int entriesMax, long probePeriodNs, int probeBurst, int blackHoleAfter) {
        static final BackOff DEFAULT = new BackOff(SECOND, 5 * MINUTE, 4096, SECOND, 3, 20);

        /** Checks the bounds. */
        public BackOff {
            Check.require(
                    firstNs > 0 && maxNs >= firstNs && maxNs < Long.MAX_VALUE / 4 && entriesMax > 0,
                    "the dial backoff must satisfy 0 < firstNs <= maxNs < Long.MAX_VALUE / 4 and"
                            + " entriesMax > 0, but they are firstNs " + firstNs + ", maxNs " + maxNs + ", entriesMax "
                            + entriesMax);
            Check.require(
                    probePeriodNs > 0 && probeBurst > 0 && blackHoleAfter > 0,
                    "probePeriodNs, probeBurst and blackHoleAfter must be positive, not " + probePeriodNs + ", "
                            + probeBurst + " and " + blackHoleAfter);
        }
    }

    /**
     * The limits on inbound connections before they are authenticated.
     *
     * @param pendingMax the maximum number of concurrent upgrades
     * @param pendingNs the timeout from accepting the byte stream until authentication
     * @param youngNs the minimum age at which a pending connection may be evicted for a new one; honest peers finish
     *     sooner
     * @param perAddressMax the maximum number of connections, pending or established, from one IPv4 address or IPv6
     *     /56; 8 as in go-libp2p
     * @param perSiteMax the same limit for an IPv6 /48; 64 as in go-libp2p
     * @param addressPeriodNs the minimum average interval between new connections from one IPv4 address or IPv6 /56; 5
     *     s as in go-libp2p
     * @param addressBurst the burst size of that rate limit; 16 as in go-libp2p
     * @param sitePeriodNs the same interval for an IPv6 /48; 2 s as in go-libp2p
     * @param siteBurst the burst size for an IPv6 /48; 80 as in go-libp2p
     * @param prefixesMax the maximum number of prefixes whose rate is tracked, and of bans of each kind
     * @param treatLoopbackAsPublic whether the per-address limits also apply to 127/8 and ::1
     */
    public record Inbound(
            int pendingMax,
            long pendingNs,
            long youngNs,
            int perAddressMax,
            int perSiteMax,
            long addressPeriodNs,
            int addressBurst,
            long sitePeriodNs,
            int siteBurst,
            int prefixesMax,
            boolean treatLoopbackAsPublic) {
        static final Inbound DEFAULT =
                new Inbound(64, 10 * SECOND, SECOND, 8, 64, 5 * SECOND, 16, 2 * SECOND, 80, 8192, false);

        /** Checks the bounds. */
        public Inbound {
            Check.require(
                    pendingMax >= 0 && pendingNs > 0 && youngNs >= 0,
                    "pendingNs must be positive, and pendingMax and youngNs must not be negative, but they"
                            + " are pendingNs " + pendingNs + ", pendingMax " + pendingMax + ", youngNs " + youngNs);
            Check.require(
                    perAddressMax >= 0 && perSiteMax >= 0 && prefixesMax > 0,
                    "prefixesMax must be positive, and perAddressMax and perSiteMax must not be negative,"
                            + " but they are prefixesMax " + prefixesMax + ", perAddressMax " + perAddressMax
                            + ", perSiteMax " + perSiteMax);
            Check.require(
                    addressPeriodNs > 0 && addressBurst > 0 && sitePeriodNs > 0 && siteBurst > 0,
                    "the periods and burst sizes for inbound connections must be positive, but they are"
                            + " addressPeriodNs " + addressPeriodNs + ", addressBurst " + addressBurst
                            + ", sitePeriodNs " + sitePeriodNs + ", siteBurst " + siteBurst);
        }

        /** Returns a copy with the given limit on concurrent upgrades. */
        public Inbound pendingMax(int value) {
            return new Inbound(
                    value,
                    pendingNs,
                    youngNs,
                    perAddressMax,
                    perSiteMax,
                    addressPeriodNs,
                    addressBurst,
                    sitePeriodNs,
                    siteBurst,
                    prefixesMax,
                    treatLoopbackAsPublic);
        }

        /** Returns a copy in which the per-address limits do or do not apply to loopback. */
        public Inbound treatLoopbackAsPublic(boolean value) {
            return new Inbound(
                    pendingMax,
                    pendingNs,
                    youngNs,
                    perAddressMax,
                    perSiteMax,
                    addressPeriodNs,
                    addressBurst,
                    sitePeriodNs,
                    siteBurst,
                    prefixesMax,
                    value);
        }
    }

    /**
     * The limits on established connections.
     *
     * @param max the maximum total number of connections
     * @param inMax the maximum number of inbound connections
     * @param outMax the maximum number of outbound connections
     * @param perPeerMax the maximum number of connections with one peer, in both directions together
     * @param trimming the policy for closing unneeded connections
     * @param duplicateIdleNs the idle time after which a redundant connection to a peer is closed
     * @param taggedMax the maximum number of tagged peers, and of tags per peer
     */
    public record Connections(
            int max, int inMax, int outMax, int perPeerMax, Trimming trimming, long duplicateIdleNs, int taggedMax) {
        static final Connections DEFAULT = new Connections(256, 160, 128, 8, Trimming.DEFAULT, 5 * SECOND, 4096);

        /** Checks the bounds. */
        public Connections {
            Check.require(
                    max > 0 && inMax >= 0 && outMax >= 0 && perPeerMax > 0,
                    "max and perPeerMax must be positive, and inMax and outMax must not be negative, but"
                            + " they are max " + max + ", perPeerMax " + perPeerMax + ", inMax " + inMax + ", outMax "
                            + outMax);
            Check.require(
                    duplicateIdleNs > 0 && taggedMax > 0,
                    "duplicateIdleNs and taggedMax must be positive, not " + duplicateIdleNs + " and " + taggedMax);
        }

        /** Returns a copy with the given limits on all, inbound and outbound connections. */
        public Connections limits(int all, int in, int out) {
            return new Connections(all, in, out, perPeerMax, trimming, duplicateIdleNs, taggedMax);
        }

        /** Returns a copy with the given limit on connections with one peer. */
        public Connections perPeerMax(int value) {
            return new Connections(max, inMax, outMax, value, trimming, duplicateIdleNs, taggedMax);
        }

        /** Returns a copy with the given trimming policy. */
        public Connections trimming(Trimming value) {
            return new Connections(max, inMax, outMax, perPeerMax, value, duplicateIdleNs, taggedMax);
        }
    }

    /**
     * The policy for closing idle connections. Each direction has its own watermarks, so that inbound connections
     * never displace outbound ones. go-libp2p uses 192 and 160 for both directions together.
     *
     * @param inbound the watermarks for inbound connections
     * @param outbound the watermarks for outbound connections
     * @param graceNs the grace period in which a new connection is neither counted nor trimmed; 20 s as in go-libp2p
     * @param silenceNs the minimum interval between two trimming rounds; 10 s as in go-libp2p
     */
    public record Trimming(Marks inbound, Marks outbound, long graceNs, long silenceNs) {
        static final Trimming DEFAULT = new Trimming(new Marks(128, 104), new Marks(96, 80), 20 * SECOND, 10 * SECOND);

        /** Checks the bounds. */
        public Trimming {
            Check.require(
                    graceNs >= 0 && silenceNs > 0,
                    "silenceNs must be positive, and graceNs must not be negative, but they are silenceNs " + silenceNs
                            + ", graceNs " + graceNs);
        }
    }

    /**
     * A pair of watermarks.
     *
     * @param high the number of connections above which trimming starts
     * @param low the number of connections that remain after trimming
     */
    public record Marks(int high, int low) {
        /** Checks the bounds. */
        public Marks {
            Check.require(
                    low >= 0 && high >= low,
                    "the watermarks must satisfy 0 <= low <= high, but they are low " + low + ", high " + high);
        }
    }
}

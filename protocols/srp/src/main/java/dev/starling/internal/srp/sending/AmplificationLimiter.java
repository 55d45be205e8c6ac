package dev.starling.internal.srp.sending;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.core.collections.ExpiringMap;
import dev.starling.internal.core.collections.RateTable;
import dev.starling.internal.core.collections.TokenBucket;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Limits the traffic to unvalidated addresses, to prevent amplification attacks. Source addresses are easy to spoof,
 * and an address in an introduction is only another peer's claim. There are four kinds of sending, each with its own
 * check:
 *
 * <ul>
 *   <li>{@link #isValidated}: the endpoint has echoed an unpredictable value that was sent to it. There is no limit
 *       until the validation expires.
 *   <li>{@link #maySend}: a response. It is limited to three times the bytes received from the IP address, summed over
 *       all its ports. The response to a reflection goes to two ports and exceeds the credit of its request, so it uses
 *       the credit left from earlier pings.
 *   <li>{@link #mayProbe}: a connection attempt to an address that has sent nothing (docs/protocol/srp.md §6, at 0, 500
 *       and 2000 ms). It is limited to three tries per endpoint, about one per second per IP address, and a low total
 *       rate.
 *   <li>{@link #openBurst}, then {@link #mayBurst}: a NAT traversal, which sends hundreds of small packets to one IP
 *       address. It is limited to one per tick for an address and four per minute in total, and should result only from
 *       introductions by validated peers.
 * </ul>
 *
 * <p>A refused response may still be allowed as a probe: {@code maySend(…) || mayProbe(…)}. All tables are bounded and
 * evict the longest idle entry first.
 */
public final class AmplificationLimiter {
    /** The ratio of bytes sent to bytes received, as RFC 9000 §8.1 allows. */
    static final int FACTOR = 3;

    /** The maximum credit of an address in bytes. */
    static final int CREDIT_MAX = 65_536;

    /** The maximum size of a probe. A connection ping with all its keys is smaller. */
    public static final int PROBE_BYTES_MAX = 512;

    /** The number of connection pings to one endpoint in two ticks. */
    static final int TRIES = 3;

    /**
     * The burst size for connection pings to one IP address, behind which there may be several peers. The rate is one
     * per second.
     */
    public static final int PROBES_PER_ADDRESS = 24;

    private static final int PROBES_PER_SECOND = 32;
    private static final int PROBES_AT_ONCE = 128;
    private static final int BURSTS = 4;
    private static final long BURSTS_PERIOD_NS = 60_000_000_000L;
    /** The minimum number of remembered addresses. The capacity is twice the number of peers if that is larger. */
    private static final int ADDRESSES = 4096;

    private static final int TRUSTED_MAX = 1024;

    /** The number of bytes that may still be sent to an address. */
    private static final class Credit {
        long bytes;
    }

    /** The remaining budget of a NAT traversal. */
    private static final class Burst {
        final long endNs;
        int packets;
        long bytes;

        Burst(long endNs, int packets, long bytes) {
            this.endNs = endNs;
            this.packets = packets;
            this.bytes = bytes;
        }
    }

    /**
     * The sizes and durations of the limits.
     *
     * @param peers the maximum number of known peers
     * @param pool the number of datagrams of up to {@value #PROBE_BYTES_MAX} bytes in a traversal
     * @param openers the number of one-byte datagrams in a traversal
     * @param tickNs the keep-alive period
     * @param validationNs how long an address validation is valid
     * @param traversalNs how long a traversal may send
     */
    public record Limits(int peers, int pool, int openers, long tickNs, long validationNs, long traversalNs) {}

    private final Limits limits;
    private final boolean exemptLoopback;
    private final ExpiringMap<IpAddress, Credit> credits;
    private final ExpiringMap<Endpoint, Boolean> validated;
    private final Set<Endpoint> trusted = new LinkedHashSet<>();
    private final RateTable<Endpoint> tries;
    private final RateTable<IpAddress> probesTo;
    private final TokenBucket probes = TokenBucket.perSecond(PROBES_PER_SECOND, PROBES_AT_ONCE);
    private final ExpiringMap<IpAddress, Burst> bursts;
    private final TokenBucket burstsInAll = new TokenBucket(BURSTS, BURSTS_PERIOD_NS, BURSTS);
    private long latestNs;

    /**
     * Creates a limiter for production use. It exempts loopback from the probe limit per IP address, because all peers
     * on one machine share that address.
     */
    public AmplificationLimiter(Limits limits) {
        this(limits, true);
    }

    /**
     * Creates a limiter.
     *
     * @param exemptLoopback false to treat loopback addresses like any others, for attack tests
     */
    public AmplificationLimiter(Limits limits, boolean exemptLoopback) {
        this.limits = limits;
        this.exemptLoopback = exemptLoopback;
        int addresses = Math.max(ADDRESSES, 2 * limits.peers());
        credits = new ExpiringMap<>(addresses);
        validated = new ExpiringMap<>(addresses);
        bursts = new ExpiringMap<>(addresses);
        tries = new RateTable<>(TRIES, 2 * limits.tickNs(), TRIES, addresses);
        probesTo = RateTable.perSecond(1, PROBES_PER_ADDRESS, addresses);
    }

    /** Credits the source address for a received datagram. */
    public void received(Endpoint from, int bytes, long nowNs) {
        latestNs = Math.max(latestNs, nowNs);
        Credit credit = credits.get(from.ip(), nowNs);
        if (credit == null) {
            credit = new Credit();
        }
        credit.bytes = Math.min(CREDIT_MAX, credit.bytes + (long) FACTOR * bytes);
        credits.put(from.ip(), credit, nowNs + limits.tickNs());
    }

    /**
     * Marks an endpoint as validated, because it has echoed an unpredictable value sent to exactly this address and
     * port. Sending is then unlimited for the peer expiry time. Other traffic does not extend that time, because it may
     * be spoofed.
     */
    public void validated(Endpoint endpoint, long nowNs) {
        latestNs = Math.max(latestNs, nowNs);
        validated.put(endpoint, Boolean.TRUE, nowNs + limits.validationNs());
    }

    /** Marks an endpoint that the user has configured as permanently validated. */
    public void trusted(Endpoint endpoint) {
        trusted.remove(endpoint);
        trusted.add(endpoint);
        if (trusted.size() > TRUSTED_MAX) {
            trusted.remove(trusted.iterator().next());
        }
    }

    /** Returns whether the user has configured the endpoint. */
    public boolean isTrusted(Endpoint endpoint) {
        return trusted.contains(endpoint);
    }

    /** Returns whether the endpoint is validated, as of the latest time that this limiter has seen. */
    public boolean isValidated(Endpoint endpoint) {
        return isValidated(endpoint, latestNs);
    }

    /** Returns whether the endpoint is validated at the given time. */
    public boolean isValidated(Endpoint endpoint, long nowNs) {
        return validated.contains(endpoint, nowNs) || trusted.contains(endpoint);
    }

    /** Returns whether a response of this size may be sent, and charges it if so. */
    public boolean maySend(Endpoint to, int bytes, long nowNs) {
        if (isValidated(to, nowNs)) {
            return true;
        }
        Credit credit = credits.get(to.ip(), nowNs);
        if (credit == null || credit.bytes < bytes) {
            return false;
        }
        credit.bytes -= bytes;
        return true;
    }

    /**
     * Returns whether a connection attempt of this size may be sent to an address that another peer named, and charges
     * it if so.
     */
    public boolean mayProbe(Endpoint to, int bytes, long nowNs) {
        if (isValidated(to, nowNs)) {
            return true;
        }
        boolean perAddress = !(exemptLoopback && to.ip().isLoopback());
        if (bytes > PROBE_BYTES_MAX
                || !tries.has(to, 1, nowNs)
                || (perAddress && !probesTo.has(to.ip(), 1, nowNs))
                || !probes.take(1, nowNs)) {
            return false;
        }
        if (perAddress) {
            probesTo.take(to.ip(), 1, nowNs);
        }
        return tries.take(to, 1, nowNs);
    }

    /**
     * Returns whether a NAT traversal to an IP address may start. If so, {@link #mayBurst} allows as many packets as
     * the pool and openers together, for twice the time after which the remote peer is considered unreachable.
     */
    public boolean openBurst(IpAddress to, long nowNs) {
        if (bursts.contains(to, nowNs) || !burstsInAll.take(1, nowNs)) {
            return false;
        }
        long endNs = nowNs + limits.traversalNs();
        long bytes = limits.openers() + (long) limits.pool() * PROBE_BYTES_MAX;
        Burst burst = new Burst(endNs, limits.pool() + limits.openers(), bytes);
        bursts.put(to, burst, Math.max(endNs, nowNs + limits.tickNs()));
        return true;
    }

    /** Returns whether a packet of the open traversal to this address may be sent, and charges it if so. */
    public boolean mayBurst(Endpoint to, int bytes, long nowNs) {
        Burst burst = bursts.get(to.ip(), nowNs);
        if (burst == null || nowNs >= burst.endNs || burst.packets < 1 || burst.bytes < bytes) {
            return false;
        }
        burst.packets--;
        burst.bytes -= bytes;
        return true;
    }

    /** Removes expired entries. */
    public void expire(long nowNs) {
        credits.expire(nowNs);
        validated.expire(nowNs);
        bursts.expire(nowNs);
        tries.expire(nowNs);
        probesTo.expire(nowNs);
    }
}

package dev.starling.internal.libp2p.discovery;

import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.internal.core.collections.TokenBucket;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The mDNS state of one interface and address family: its subnets and the timers for queries, responses and
 * announcements.
 */
final class MdnsLink {
    /**
     * A delayed response. The delay avoids collisions between responders and lets one response serve several queriers.
     */
    private static final class PendingResponse {
        final Set<LocalMdnsRecords.RecordKind> parts = EnumSet.noneOf(LocalMdnsRecords.RecordKind.class);
        long dueNs;
        /** The querier, as long as there is only one and further known answers from it may cancel the response. */
        @Nullable
        Endpoint soleQuerier;
    }

    private static final int ANNOUNCEMENTS = 2;

    final int socket;
    final Endpoint group;
    final TokenBucket rateLimit;
    /** Whether we have sent records on this link, so that other hosts may have cached them. */
    boolean announced;

    private final MdnsConfig.Timers timers;
    private List<MdnsCommand.Subnet> subnets = List.of();
    private @Nullable PendingResponse pending;
    private int announcementsLeft;
    private long announceNs = Env.NEVER;
    private long queryNs = Env.NEVER;
    private long queryInterval;
    private boolean skippedQuery;
    /** The time of the last response. The initial value is early enough not to delay the first one. */
    private long lastResponseNs;

    MdnsLink(int socket, Endpoint group, MdnsConfig config, long nowNs) {
        this.socket = socket;
        this.group = group;
        timers = config.timers();
        rateLimit = rateLimitOf(config.limits().linkDatagramsPerSecond());
        lastResponseNs = nowNs - timers.spacing();
    }

    /** Returns a rate limiter with the given rate and a burst size of twice that. */
    static TokenBucket rateLimitOf(int perSecond) {
        return TokenBucket.perSecond(perSecond, 2L * perSecond);
    }

    void subnets(List<MdnsCommand.Subnet> value) {
        subnets = value;
    }

    List<IpAddress> ownAddresses() {
        return subnets.stream().map(MdnsCommand.Subnet::own).toList();
    }

    boolean isOwn(IpAddress ip) {
        return subnets.stream().anyMatch(subnet -> subnet.own().equals(ip));
    }

    /** Returns whether {@code ip} is on-link: in one of the link's subnets or in a link-local range (RFC 6762 §11). */
    boolean isOnLink(IpAddress ip) {
        boolean linkLocal = ip.v4() ? ip.low() >>> 16 == 0xa9fe : ip.high() >>> 54 == 0x3fa;
        return (linkLocal && ip.v4() == group.ip().v4()) || subnets.stream().anyMatch(subnet -> subnet.contains(ip));
    }

    boolean isLoopback() {
        return subnets.stream().anyMatch(subnet -> subnet.own().isLoopback());
    }

    /** Restarts the query schedule and the announcements, after a short random delay. */
    void start(long nowNs, RandomGenerator random) {
        queryInterval = timers.queryFirst();
        queryNs = nowNs + delay(random);
        announce(queryNs);
    }

    /** Schedules two announcements of new or changed records (RFC 6762 §8.3). */
    void announce(long fromNs) {
        announcementsLeft = ANNOUNCEMENTS;
        announceNs = fromNs;
    }

    private long delay(RandomGenerator random) {
        return random.nextLong(timers.delayMin(), timers.delayMax() + 1);
    }

    /**
     * Schedules a response with the records in {@code parts}.
     *
     * @param from the querier, or null for our own query or announcement
     * @param truncated whether more known answers follow (RFC 6762 §7.2)
     */
    void scheduleResponse(
            Set<LocalMdnsRecords.RecordKind> parts,
            @Nullable Endpoint from,
            boolean truncated,
            long nowNs,
            RandomGenerator random) {
        long delay = truncated ? random.nextLong(timers.moreKnownMin(), timers.moreKnownMax() + 1) : delay(random);
        long due = Math.max(nowNs + delay, lastResponseNs + timers.spacing());
        PendingResponse current = pending;
        if (current == null) {
            current = new PendingResponse();
            current.dueNs = due;
            current.soleQuerier = truncated ? from : null;
            pending = current;
        } else {
            // The earlier time serves both queries. Known answers from one querier must then not cancel the response
            // for the other.
            current.dueNs = Math.min(current.dueNs, due);
            current.soleQuerier = from != null && from.equals(current.soleQuerier) ? from : null;
        }
        current.parts.addAll(parts);
    }

    /**
     * Handles the rest of a truncated query that lists our records: cancels the response if only {@code from} needs it.
     */
    void suppressResponse(Endpoint from) {
        if (pending != null && from.equals(pending.soleQuerier)) {
            pending = null;
        }
    }

    /** Removes and returns the records of the response that is due, or an empty set if no response is due. */
    Set<LocalMdnsRecords.RecordKind> takeDueResponse(long nowNs) {
        PendingResponse current = pending;
        if (current == null || current.dueNs > nowNs) {
            return Set.of();
        }
        pending = null;
        lastResponseNs = nowNs;
        return current.parts;
    }

    /** Returns whether an announcement is due, and if so schedules the next one. */
    boolean dueAnnouncement(long nowNs) {
        if (announceNs > nowNs) {
            return false;
        }
        announcementsLeft--;
        announceNs = announcementsLeft > 0 ? nowNs + timers.spacing() : Env.NEVER;
        return true;
    }

    /** Returns whether a query is due, and if so schedules the next one and doubles the interval (RFC 6762 §5.2). */
    boolean dueQuery(long nowNs) {
        if (queryNs > nowNs) {
            return false;
        }
        queryNs = nowNs + queryInterval;
        queryInterval = Math.min(2 * queryInterval, timers.queryMost());
        skippedQuery = false;
        return true;
    }

    /**
     * Applies duplicate question suppression (RFC 6762 §7.3). If another machine sends our upcoming query without known
     * answers, it counts as ours. This never happens twice in a row, so that an attacker cannot suppress all our
     * queries.
     */
    void onDuplicateQuestion(Endpoint from, long nowNs) {
        if (!skippedQuery && queryNs - nowNs < queryInterval / 2 && !isOwn(from.ip())) {
            dueQuery(queryNs);
            skippedQuery = true;
        }
    }

    /** Schedules an early query, because a cached record is about to expire. */
    void querySoon(long nowNs, RandomGenerator random) {
        queryNs = Math.min(queryNs, nowNs + delay(random));
    }

    long deadlineNs() {
        long next = Math.min(queryNs, announceNs);
        return pending == null ? next : Math.min(next, pending.dueNs);
    }
}

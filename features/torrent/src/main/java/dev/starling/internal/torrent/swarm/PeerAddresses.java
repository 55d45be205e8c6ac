package dev.starling.internal.torrent.swarm;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The known peer addresses of a torrent, with a reconnect backoff for each. */
final class PeerAddresses {
    private static final int KNOWN_MAX = 2_000;
    private static final int FAILURES_MAX = 6;
    private static final int OWN_DOUBLINGS_MAX = 4;
    private static final long BACKOFF_NS = 15 * SECOND;
    /** The lowest port that is dialed. Untrusted peers could otherwise direct connections at other services. */
    private static final int PORT_MIN = 1024;

    private static final int DIAL_BURST = 100;
    private static final long DIAL_INTERVAL_NS = SECOND / 50;

    private static final class Contact {
        int failures;
        long nextNs;
        boolean inUse;
        /** Whether the peer is a seeder, which another seeder need not dial. */
        boolean seed;
        /** Whether the user named the address. It is never evicted, because no source would supply it again. */
        boolean own;

        boolean isDue(boolean complete, long nowNs) {
            return !inUse && nextNs <= nowNs && !(complete && seed);
        }
    }

    private final boolean privateAddresses;
    private final Map<Endpoint, Contact> known = new LinkedHashMap<>();
    /** A token bucket for dials: the time up to which the allowance has been used. */
    private long dialedUntilNs = Long.MIN_VALUE;

    PeerAddresses(boolean privateAddresses) {
        this.privateAddresses = privateAddresses;
    }

    /**
     * Adds an address.
     *
     * @param own whether the user named it
     */
    void found(Endpoint at, boolean own) {
        if (at.port() == 0 || at.ip().isWildcard() || at.ip().isMulticastOrReserved() || (!own && !isAcceptable(at))) {
            return;
        }
        if (known.size() >= KNOWN_MAX && !known.containsKey(at)) {
            Endpoint oldest = known.entrySet().stream()
                    .filter(one -> !one.getValue().inUse && !one.getValue().own)
                    .map(Map.Entry::getKey)
                    .findFirst()
                    .orElse(at);
            known.remove(oldest);
        }
        Contact contact = known.computeIfAbsent(at, unused -> new Contact());
        contact.own |= own;
    }

    private boolean isAcceptable(Endpoint at) {
        IpAddress ip = at.ip().unwrapIpv4();
        return privateAddresses || (at.port() >= PORT_MIN && !ip.isPrivate() && !ip.isLoopback());
    }

    /**
     * Returns addresses that may be dialed now, those with the fewest failures first, and marks them as in use.
     *
     * @param complete whether the local peer is a seeder
     */
    List<Endpoint> take(int count, boolean complete, long nowNs) {
        dialedUntilNs = Math.max(dialedUntilNs, nowNs - DIAL_BURST * DIAL_INTERVAL_NS);
        List<Endpoint> taken = known.entrySet().stream()
                .filter(one -> one.getValue().isDue(complete, nowNs))
                .sorted(Comparator.comparingInt(one -> one.getValue().own ? -1 : one.getValue().failures))
                .limit(Math.clamp((nowNs - dialedUntilNs) / DIAL_INTERVAL_NS, 0, count))
                .map(Map.Entry::getKey)
                .toList();
        dialedUntilNs += taken.size() * DIAL_INTERVAL_NS;
        taken.forEach(this::use);
        return taken;
    }

    /** Tests whether any address may be dialed now. */
    boolean hasDue(boolean complete, long nowNs) {
        return known.values().stream().anyMatch(one -> one.isDue(complete, nowNs));
    }

    /** Tests whether the user named an address. */
    boolean isOwn(Endpoint at) {
        Contact contact = known.get(at);
        return contact != null && contact.own;
    }

    /** Marks an address as connected, so that it is not dialed. */
    void use(Endpoint at) {
        Contact contact = known.get(at);
        if (contact != null) {
            contact.inUse = true;
        }
    }

    void markSeeder(Endpoint at) {
        Contact contact = known.get(at);
        if (contact != null) {
            contact.seed = true;
        }
    }

    /**
     * Records the end of a connection or a failed dial.
     *
     * @param lasted whether the connection was useful; otherwise the backoff doubles
     */
    void left(Endpoint at, boolean lasted, long nowNs) {
        Contact contact = known.get(at);
        if (contact == null) {
            return;
        }
        contact.inUse = false;
        contact.failures = lasted ? 1 : contact.failures + 1;
        if (contact.own) {
            contact.failures = Math.min(contact.failures, OWN_DOUBLINGS_MAX);
        }
        contact.nextNs = nowNs + (BACKOFF_NS << contact.failures);
        if (contact.failures > FAILURES_MAX) {
            known.remove(at);
        }
    }

    void forget(Endpoint at) {
        known.remove(at);
    }
}

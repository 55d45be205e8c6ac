package dev.starling.bittorrent.swarm;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Addresses of peers, and when each may be tried. */
final class Contacts {
    private static final int KNOWN_MAX = 2_000;
    private static final int FAILURES_MAX = 6;
    private static final int OWN_DOUBLINGS_MAX = 4;
    private static final long SECOND = 1_000_000_000L;
    private static final long AGAIN_NS = 15 * SECOND;
    /** Below these, servers of other kinds listen, which strangers may want us to knock at. */
    private static final int PORT_MIN = 1024;

    private static final int DIAL_BURST = 100;
    private static final long DIAL_INTERVAL_NS = SECOND / 50;

    private static final class Contact {
        int failures;
        long nextNs;
        boolean inUse;
        /** Has everything: of no use to who has that, too. */
        boolean seed;
        /** Named by the user: nobody would tell of it again. */
        boolean own;

        boolean isDue(boolean complete, long nowNs) {
            return !inUse && nextNs <= nowNs && !(complete && seed);
        }
    }

    private final boolean privateAddresses;
    private final Map<Endpoint, Contact> known = new LinkedHashMap<>();
    /** A token bucket for dials: the time up to which the allowance has been used. */
    private long dialedUntilNs = Long.MIN_VALUE;

    Contacts(boolean privateAddresses) {
        this.privateAddresses = privateAddresses;
    }

    /** @param own whether the user has named it */
    void found(Endpoint at, boolean own) {
        if (at.port() == 0 || at.ip().isAny() || at.ip().isMulticastOrReserved() || (!own && !isUsual(at))) {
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

    private boolean isUsual(Endpoint at) {
        IpAddress ip = at.ip().leadsTo();
        return privateAddresses || (at.port() >= PORT_MIN && !ip.isPrivate() && !ip.isLoopback());
    }

    /**
     * Some that may be tried now, first those that have failed least; they are in use from then on.
     *
     * @param complete whether we have everything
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

    /** Whether somebody waits to be tried. */
    boolean hasDue(boolean complete, long nowNs) {
        return known.values().stream().anyMatch(one -> one.isDue(complete, nowNs));
    }

    /** A peer that came to us, or that we have reached: not dialed again meanwhile. */
    void use(Endpoint at) {
        Contact contact = known.get(at);
        if (contact != null) {
            contact.inUse = true;
        }
    }

    void isSeed(Endpoint at) {
        Contact contact = known.get(at);
        if (contact != null) {
            contact.seed = true;
        }
    }

    /**
     * The connection is over, or never came to be.
     *
     * @param lasted whether it was worth the trouble: who hangs up at once is called more and more seldom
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
        contact.nextNs = nowNs + (AGAIN_NS << contact.failures);
        if (contact.failures > FAILURES_MAX) {
            known.remove(at);
        }
    }

    void forget(Endpoint at) {
        known.remove(at);
    }

    int size() {
        return known.size();
    }
}

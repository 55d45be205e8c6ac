package dev.starling.swarm;

import dev.starling.core.IpAddress;
import dev.starling.tables.RateTable;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Limits the inbound connections per IP address and prefix, both their number (pending or established) and their rate.
 */
final class IpCounts {
    private static final int SITE_BITS = 48;

    private final SwarmConfig.Inbound config;
    private final Map<Prefix, Integer> counts = new LinkedHashMap<>();
    private final RateTable<Prefix> subscribers;
    private final RateTable<Prefix> sites;

    IpCounts(SwarmConfig.Inbound config) {
        this.config = config;
        subscribers = new RateTable<>(1, config.addressPeriodNs(), config.addressBurst(), config.prefixesMax());
        sites = new RateTable<>(1, config.sitePeriodNs(), config.siteBurst(), config.prefixesMax());
    }

    /** Returns the code for refusing another connection from this address, or empty to accept it. */
    Optional<String> refusal(IpAddress ip, long nowNs) {
        if (exempt(ip)) {
            return Optional.empty();
        }
        Prefix subscriber = Prefix.subscriber(ip);
        if (count(subscriber) >= config.perAddressMax()
                || (!ip.v4() && count(Prefix.of(ip, SITE_BITS)) >= config.perSiteMax())) {
            return Optional.of("too-many-of-address");
        }
        if (!ip.v4() && sites.nextNs(Prefix.of(ip, SITE_BITS), 1) > nowNs) {
            return Optional.of("too-fast");
        }
        if (!subscribers.take(subscriber, 1, nowNs)) {
            return Optional.of("too-fast");
        }
        if (!ip.v4()) {
            sites.take(Prefix.of(ip, SITE_BITS), 1, nowNs);
        }
        return Optional.empty();
    }

    private boolean exempt(IpAddress ip) {
        return ip.isLoopback() && !config.treatLoopbackAsPublic();
    }

    private int count(Prefix prefix) {
        return counts.getOrDefault(prefix, 0);
    }

    void enter(IpAddress ip) {
        add(ip, 1);
    }

    void leave(IpAddress ip) {
        add(ip, -1);
    }

    private void add(IpAddress ip, int change) {
        if (!exempt(ip)) {
            add(Prefix.subscriber(ip), change);
            if (!ip.v4()) {
                add(Prefix.of(ip, SITE_BITS), change);
            }
        }
    }

    private void add(Prefix prefix, int change) {
        counts.merge(prefix, change, (a, b) -> a + b == 0 ? null : Integer.valueOf(a + b));
    }

    /** Returns the number of counted prefixes, which is zero when there are no connections. */
    int size() {
        return counts.size();
    }

    /** Returns the number of prefixes whose rate is tracked. */
    int rates() {
        return subscribers.size() + sites.size();
    }
}

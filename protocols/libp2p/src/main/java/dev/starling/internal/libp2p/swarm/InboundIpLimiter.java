package dev.starling.internal.libp2p.swarm;

import dev.starling.config.SwarmConfig;
import dev.starling.core.IpAddress;
import dev.starling.internal.core.collections.RateTable;
import dev.starling.internal.core.util.CloseCode;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Limits the inbound connections per IP address and prefix, both their number (pending or established) and their rate.
 */
final class InboundIpLimiter {
    private static final int SITE_BITS = 48;

    private final SwarmConfig.Inbound config;
    private final Map<IpPrefix, Integer> counts = new LinkedHashMap<>();
    private final RateTable<IpPrefix> subscribers;
    private final RateTable<IpPrefix> sites;

    InboundIpLimiter(SwarmConfig.Inbound config) {
        this.config = config;
        subscribers = new RateTable<>(1, config.addressPeriodNs(), config.addressBurst(), config.prefixesMax());
        sites = new RateTable<>(1, config.sitePeriodNs(), config.siteBurst(), config.prefixesMax());
    }

    /** Returns the code for refusing another connection from this address, or empty to accept it. */
    Optional<String> refusal(IpAddress ip, long nowNs) {
        if (exempt(ip)) {
            return Optional.empty();
        }
        IpPrefix subscriber = IpPrefix.subscriber(ip);
        if (count(subscriber) >= config.perAddressMax()
                || (!ip.v4() && count(IpPrefix.of(ip, SITE_BITS)) >= config.perSiteMax())) {
            return Optional.of(CloseCode.TOO_MANY_OF_ADDRESS.code);
        }
        if (!ip.v4() && sites.nextNs(IpPrefix.of(ip, SITE_BITS), 1) > nowNs) {
            return Optional.of(CloseCode.TOO_FAST.code);
        }
        if (!subscribers.take(subscriber, 1, nowNs)) {
            return Optional.of(CloseCode.TOO_FAST.code);
        }
        if (!ip.v4()) {
            sites.take(IpPrefix.of(ip, SITE_BITS), 1, nowNs);
        }
        return Optional.empty();
    }

    private boolean exempt(IpAddress ip) {
        return ip.isLoopback() && !config.treatLoopbackAsPublic();
    }

    private int count(IpPrefix prefix) {
        return counts.getOrDefault(prefix, 0);
    }

    void onOpened(IpAddress ip) {
        add(ip, 1);
    }

    void onClosed(IpAddress ip) {
        add(ip, -1);
    }

    private void add(IpAddress ip, int change) {
        if (!exempt(ip)) {
            add(IpPrefix.subscriber(ip), change);
            if (!ip.v4()) {
                add(IpPrefix.of(ip, SITE_BITS), change);
            }
        }
    }

    private void add(IpPrefix prefix, int change) {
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

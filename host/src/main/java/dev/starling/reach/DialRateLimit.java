package dev.starling.reach;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.core.collections.RateTable;
import java.util.List;
import java.util.Optional;

/**
 * Rate-limits dials to addresses that remote peers claim as their own. Such an address may belong to a victim, so the
 * limit applies to the target IP address, regardless of the peer id. A successful connection resets it. This class is
 * thread-safe.
 */
final class DialRateLimit {
    /** The burst size, which lets four peers behind one router, with two addresses each, fail all their attempts. */
    private static final int BURST = 32;
    /** The interval between attempts. One attempt is up to 20 small packets, so this averages one packet per second. */
    private static final long INTERVAL_NS = 20_000_000_000L;

    private static final int TARGETS_MAX = 4096;

    private final RateTable<IpAddress> attempts = new RateTable<>(1, INTERVAL_NS, BURST, TARGETS_MAX);

    private static Optional<IpAddress> targetKey(Multiaddr address) {
        return address.endpoint().map(Endpoint::ip).map(ip -> ip.v4() ? ip : ip.prefix());
    }

    /** Returns the addresses that may be dialed now, and takes a token for each. */
    synchronized List<Multiaddr> take(List<Multiaddr> claimed, long nowNs) {
        return claimed.stream()
                .filter(address -> targetKey(address)
                        .filter(ip -> attempts.take(ip, 1, nowNs))
                        .isPresent())
                .toList();
    }

    synchronized void answered(Multiaddr from) {
        targetKey(from).ifPresent(attempts::forget);
    }
}

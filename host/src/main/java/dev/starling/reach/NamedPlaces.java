package dev.starling.reach;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.tables.RateTable;
import java.util.List;
import java.util.Optional;

/**
 * Rate-limits dials to addresses that remote peers claim as their own. Such an address may belong to a victim, so the
 * limit applies to the target IP address, regardless of the peer id. A successful connection resets it. This class is
 * thread-safe.
 */
final class NamedPlaces {
    /** The burst size, which lets four peers behind one router, with two addresses each, fail all their attempts. */
    private static final int AT_FIRST = 32;
    /** The interval between attempts. One attempt is up to 20 small packets, so this averages one packet per second. */
    private static final long EACH_NS = 20_000_000_000L;

    private static final int PLACES_MAX = 4096;

    private final RateTable<IpAddress> attempts = new RateTable<>(1, EACH_NS, AT_FIRST, PLACES_MAX);

    private static Optional<IpAddress> place(Multiaddr address) {
        return address.endpoint().map(Endpoint::ip).map(ip -> ip.v4() ? ip : ip.prefix());
    }

    /** Returns the addresses that may be dialed now, and takes a token for each. */
    synchronized List<Multiaddr> take(List<Multiaddr> named, long nowNs) {
        return named.stream()
                .filter(address ->
                        place(address).filter(ip -> attempts.take(ip, 1, nowNs)).isPresent())
                .toList();
    }

    synchronized void answered(Multiaddr from) {
        place(from).ifPresent(attempts::forget);
    }
}

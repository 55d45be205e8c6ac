package dev.starling.reach;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.tables.RateTable;
import java.util.List;
import java.util.Optional;

/**
 * How often a place is dialed because somebody has named it as his. It may be a victim's, so this is counted by the place, in whatever name
 * it was said, until a connection comes of it. From any thread.
 */
final class NamedPlaces {
    /** Four peers behind one router, with two addresses each, may fail in all their attempts. */
    private static final int AT_FIRST = 32;
    /** An attempt at one address is up to 20 small packets: one a second. */
    private static final long EACH_NS = 20_000_000_000L;

    private static final int PLACES_MAX = 4096;

    private final RateTable<IpAddress> attempts = new RateTable<>(1, EACH_NS, AT_FIRST, PLACES_MAX);

    private static Optional<IpAddress> place(Multiaddr address) {
        return address.endpoint().map(Endpoint::ip).map(ip -> ip.v4() ? ip : ip.prefix());
    }

    /** Those that may be dialed now. */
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

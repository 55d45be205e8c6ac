package dev.starling.net.quic;

import dev.starling.util.BoundedMap;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.SequencedMap;

/**
 * Limits what is sent to addresses without a connection to three times what came from them (RFC 9000 §8). quiche has the
 * same limit, but Netty sends a connection's packets to the sender of its last datagram, even if that datagram could not be
 * decrypted. One forged datagram would redirect a whole congestion window. Confined to the socket's loop.
 */
final class AmplificationGuard {
    private static final int FACTOR = 3;
    /** More than the datagrams of one burst, so that a flood cannot displace a sender before it is answered. */
    private static final int ADDRESSES_MAX = 2048;

    private static final int CREDIT_BYTES_MAX = 1 << 20;

    private final SequencedMap<InetSocketAddress, Integer> credits = BoundedMap.fifo(ADDRESSES_MAX);
    /** The addresses from which authentic packets of established connections have come. */
    private final Map<InetSocketAddress, QuicLink> newPaths = new HashMap<>();

    void addPath(InetSocketAddress address, QuicLink link) {
        newPaths.put(address, link);
    }

    void removePath(InetSocketAddress address, QuicLink link) {
        newPaths.remove(address, link);
    }

    void received(InetSocketAddress from, int bytes) {
        credits.putLast(from, Math.min(CREDIT_BYTES_MAX, credits.getOrDefault(from, 0) + FACTOR * bytes));
    }

    /** Pays for a datagram, or returns false if it must not be sent. */
    boolean take(InetSocketAddress to, int bytes) {
        int left = credits.getOrDefault(to, 0) - bytes;
        if (left >= 0) {
            credits.replace(to, left);
        }
        // quiche applies the limit to its active path, and lifts it before it reports the migration.
        QuicLink migrating = newPaths.get(to);
        return left >= 0 || (migrating != null && migrating.path().leadsTo(to));
    }

    /** Forgets an address that now has a connection. */
    void forget(InetSocketAddress address) {
        credits.remove(address);
    }
}

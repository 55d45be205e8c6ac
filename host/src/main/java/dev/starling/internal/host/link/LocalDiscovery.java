package dev.starling.internal.host.link;

import dev.starling.encoding.Multiaddr;
import java.util.List;
import java.util.SortedMap;

/**
 * A peer's multicast DNS session, which advertises the peer and discovers others in the local network. This type is
 * thread-safe.
 */
public interface LocalDiscovery extends AutoCloseable {
    /** Sets the listen addresses to advertise. Each network receives only the addresses that are usable from it. */
    void addresses(List<Multiaddr> own);

    /** Returns the counters for messages sent, received and dropped by reason. */
    SortedMap<String, Long> counters();

    /** Sends a goodbye announcement and stops. This method is idempotent. */
    @Override
    void close();
}

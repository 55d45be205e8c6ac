package dev.starling.internal.sockets.udp;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.http.address.SocketAddresses;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * Converts between the JDK's socket addresses and endpoints without allocating for frequent peers. Each direction has a
 * direct-mapped cache. One thread at a time may use each direction.
 */
final class EndpointCache {
    private static final int SLOTS = 256;

    private final @Nullable InetSocketAddress[] sources = new @Nullable InetSocketAddress[SLOTS];
    private final @Nullable Endpoint[] sourceEndpoints = new @Nullable Endpoint[SLOTS];
    private final @Nullable Endpoint[] targets = new @Nullable Endpoint[SLOTS];
    private final @Nullable InetSocketAddress[] targetAddresses = new @Nullable InetSocketAddress[SLOTS];

    Endpoint endpoint(InetSocketAddress address) {
        int slot = slot(address.hashCode());
        Endpoint known = sourceEndpoints[slot];
        if (known != null && address.equals(sources[slot])) {
            return known;
        }
        Endpoint made = endpointOf(address);
        sources[slot] = address;
        sourceEndpoints[slot] = made;
        return made;
    }

    InetSocketAddress address(Endpoint endpoint) {
        int slot = slot(endpoint.hashCode());
        InetSocketAddress known = targetAddresses[slot];
        if (known != null && endpoint.equals(targets[slot])) {
            return known;
        }
        InetSocketAddress made = SocketAddresses.of(endpoint);
        targets[slot] = endpoint;
        targetAddresses[slot] = made;
        return made;
    }

    private static int slot(int hash) {
        return (hash ^ hash >>> 8 ^ hash >>> 16) & (SLOTS - 1);
    }

    static Endpoint endpointOf(InetSocketAddress address) {
        return new Endpoint(IpAddress.of(address.getAddress().getAddress()), address.getPort());
    }
}

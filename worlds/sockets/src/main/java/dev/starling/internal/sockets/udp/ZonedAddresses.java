package dev.starling.internal.sockets.udp;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.core.util.BoundedMap;
import dev.starling.internal.http.address.SocketAddresses;
import dev.starling.peer.PeerException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.Map;

/**
 * Converts the addresses of one socket. An endpoint has no zone, so this class remembers the interface of each link-local peer. One thread
 * may learn addresses while another looks them up.
 */
public final class ZonedAddresses {
    private static final int ZONED_MAX = 1024;

    private final EndpointCache cache;
    private final Map<IpAddress, InetAddress> zoned = Collections.synchronizedMap(BoundedMap.fifo(ZONED_MAX));
    private volatile boolean hasZones;

    ZonedAddresses(EndpointCache cache) {
        this.cache = cache;
    }

    /** Throws a {@link PeerException} with {@code BAD_ADDRESS} if the zone does not exist. */
    public static InetSocketAddress resolve(Endpoint endpoint, String zone) {
        try {
            return SocketAddresses.of(endpoint.ip(), zone, endpoint.port());
        } catch (IllegalArgumentException noInterface) {
            throw new PeerException(
                    PeerException.Code.BAD_ADDRESS, String.valueOf(noInterface.getMessage()), noInterface);
        }
    }

    Endpoint learn(InetSocketAddress address) {
        Endpoint endpoint = cache.endpoint(address);
        if (address.getAddress() instanceof Inet6Address ip && ip.getScopeId() != 0) {
            zoned.put(endpoint.ip(), ip);
            hasZones = true;
        }
        return endpoint;
    }

    InetSocketAddress socketAddress(Endpoint endpoint) {
        InetAddress ip = hasZones ? zoned.get(endpoint.ip()) : null;
        return ip == null ? cache.address(endpoint) : new InetSocketAddress(ip, endpoint.port());
    }
}

package dev.starling.internal.sockets.quic;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.core.util.BoundedMap;
import dev.starling.internal.host.quic.QuicAddress;
import dev.starling.internal.http.address.SocketAddresses;
import dev.starling.internal.sockets.udp.EndpointCache;
import dev.starling.peer.PeerException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;

/** Converts the addresses of one socket. An endpoint has no zone, so this class remembers the interface of each link-local peer. */
final class ZonedAddresses {
    private static final int ZONED_MAX = 1024;

    private final EndpointCache cache = new EndpointCache();
    private final Map<IpAddress, InetAddress> zoned = BoundedMap.fifo(ZONED_MAX);

    static InetSocketAddress resolve(QuicAddress address) {
        try {
            return SocketAddresses.of(
                    address.ip(), address.zone(), address.endpoint().port());
        } catch (IllegalArgumentException noInterface) {
            throw new PeerException(
                    PeerException.Code.BAD_ADDRESS, String.valueOf(noInterface.getMessage()), noInterface);
        }
    }

    Endpoint learn(InetSocketAddress address) {
        Endpoint endpoint = cache.endpoint(address);
        if (address.getAddress() instanceof Inet6Address ip && ip.getScopeId() != 0) {
            zoned.put(endpoint.ip(), ip);
        }
        return endpoint;
    }

    InetSocketAddress socketAddress(Endpoint endpoint) {
        InetAddress ip = zoned.isEmpty() ? null : zoned.get(endpoint.ip());
        return ip == null ? cache.address(endpoint) : new InetSocketAddress(ip, endpoint.port());
    }
}

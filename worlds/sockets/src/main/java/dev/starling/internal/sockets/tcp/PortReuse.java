package dev.starling.internal.sockets.tcp;

import dev.starling.core.IpAddress;
import dev.starling.internal.host.platform.Platform;
import dev.starling.internal.http.address.InterfaceAddresses;
import dev.starling.internal.sockets.loop.NettyTransport;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.SocketProtocolFamily;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Selects the local port for outbound TCP connections. A peer behind a NAT dials from its listening port, so that
 * remote peers observe an address at which it may be reachable, and the NAT has a mapping for that port. A host with a
 * public address dials from an ephemeral port, because two peers that dial each other at once would otherwise get one
 * connection on which both act as initiator (simultaneous open, RFC 9293). So does a host that cannot share a port.
 * Thread-safe.
 */
final class PortReuse {

    private final NettyTransport transport;
    /** The time for which the interface addresses are cached. */
    private static final long CACHE_NS = 2_000_000_000L;

    private final Map<SocketProtocolFamily, InetSocketAddress> from = new EnumMap<>(SocketProtocolFamily.class);
    private List<IpAddress> own = List.of();
    private long refreshedNs = Long.MIN_VALUE / 2;

    PortReuse(NettyTransport transport) {
        this.transport = transport;
    }

    /** Tests whether a listener on this address should share its port. Loopback listeners do not need it. */
    boolean shares(TcpAddress wanted) {
        return wanted.kind() == TcpAddress.Kind.PLAIN
                && !wanted.ip().isLoopback()
                && wanted.zone().isEmpty()
                && (NettyTransport.SUPPORTS_REUSE_PORT || Platform.current().reuseAddressSharesPorts());
    }

    /** Enables port reuse. It must be called before the socket is bound. */
    void share(Channel socket) {
        socket.config().setOption(ChannelOption.SO_REUSEADDR, true);
        if (NettyTransport.SUPPORTS_REUSE_PORT) {
            transport.enableReusePort(socket);
        }
    }

    /** Registers a listener whose port can be reused. */
    synchronized void addListener(TcpAddress wanted, int port) {
        try {
            InetAddress all = InetAddress.getByAddress(new byte[wanted.ip().v4() ? 4 : 16]);
            from.putIfAbsent(wanted.family(), new InetSocketAddress(all, port));
        } catch (UnknownHostException impossible) {
            throw new IllegalStateException("4 and 16 bytes are addresses", impossible);
        }
    }

    synchronized void forget(SocketProtocolFamily family, int port) {
        from.computeIfPresent(family, (key, address) -> address.getPort() == port ? null : address);
    }

    /**
     * Returns the local address to dial from, or null for an ephemeral port. Private destinations and WebSocket servers
     * need no reuse.
     */
    synchronized @Nullable InetSocketAddress sourceFor(TcpAddress to, long nowNs) {
        IpAddress ip = to.ip();
        InetSocketAddress port = from.get(to.family());
        return port == null || to.ws() || ip.isLoopback() || ip.isPrivate() || isPublic(ip.v4(), nowNs) ? null : port;
    }

    /** Returns the local address for a hole punch, or null if there is no matching listener. */
    synchronized @Nullable InetSocketAddress listeningSource(TcpAddress to) {
        return to.ws() ? null : from.get(to.family());
    }

    /** Tests whether this machine has a public address of a family. */
    private boolean isPublic(boolean v4, long nowNs) {
        if (nowNs - refreshedNs > CACHE_NS) {
            refreshedNs = nowNs;
            own = InterfaceAddresses.own();
        }
        return own.stream().anyMatch(ip -> ip.v4() == v4 && !ip.isPrivate() && !ip.isLoopback());
    }
}

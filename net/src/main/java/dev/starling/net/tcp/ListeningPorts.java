package dev.starling.net.tcp;

import dev.starling.core.IpAddress;
import dev.starling.net.loop.Transport;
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
 * The ports on which a peer behind a router listens, as places to dial from. Strangers then see of us where we can be reached, and the
 * router lets others in at the port by which it has let us out. A machine with a public address dials from any port: two who dial each
 * other at once would otherwise have one connection on which both begin (RFC 9293, simultaneous open). So does one whose system does not
 * share ports between sockets. Safe to use from any thread.
 */
final class ListeningPorts {
    private final Transport transport;
    /** How long what is known of the interfaces holds. */
    private static final long LOOK_NS = 2_000_000_000L;

    private final Map<SocketProtocolFamily, InetSocketAddress> from = new EnumMap<>(SocketProtocolFamily.class);
    private List<IpAddress> own = List.of();
    private long lookedNs = Long.MIN_VALUE / 2;

    ListeningPorts(Transport transport) {
        this.transport = transport;
    }

    /** Whether a socket that listens there is to share its port: not on loopback, where nobody asks where we are. */
    boolean shares(LinkAddress wanted) {
        return wanted.kind() == LinkAddress.Kind.PLAIN
                && !wanted.ip().isLoopback()
                && wanted.zone().isEmpty()
                && Transport.SHARES_PORTS;
    }

    /** To be called before the socket is bound. */
    void share(Channel socket) {
        socket.config().setOption(ChannelOption.SO_REUSEADDR, true);
        transport.share(socket);
    }

    /** There is a socket that listens there, with a shared port. */
    synchronized void listens(LinkAddress wanted, int port) {
        try {
            InetAddress all = InetAddress.getByAddress(new byte[wanted.ip().v4() ? 4 : 16]);
            from.putIfAbsent(wanted.family(), new InetSocketAddress(all, port));
        } catch (UnknownHostException impossible) {
            throw new IllegalStateException("4 and 16 bytes are addresses", impossible);
        }
    }

    synchronized void forget(int port) {
        from.values().removeIf(address -> address.getPort() == port);
    }

    /** Where to dial from; null for any port. In the own network and to web servers it makes no difference. */
    synchronized @Nullable InetSocketAddress towards(LinkAddress to, long nowNs) {
        IpAddress ip = to.ip();
        InetSocketAddress port = from.get(to.family());
        return port == null || to.ws() || ip.isLoopback() || ip.isPrivate() || isPublic(ip.v4(), nowNs) ? null : port;
    }

    /** Where somebody who dials us at this moment has to see us come from; null where we do not listen. */
    synchronized @Nullable InetSocketAddress own(LinkAddress to) {
        return to.ws() ? null : from.get(to.family());
    }

    /** Whether this machine has a public address of a family. */
    private boolean isPublic(boolean v4, long nowNs) {
        if (nowNs - lookedNs > LOOK_NS) {
            lookedNs = nowNs;
            own = InterfaceAddresses.own();
        }
        return own.stream().anyMatch(ip -> ip.v4() == v4 && !ip.isPrivate() && !ip.isLoopback());
    }
}

package dev.starling.net.quic;

import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.Multiaddr.Component;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.net.socket.SocketAddresses;
import io.netty.channel.socket.SocketProtocolFamily;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A QUIC v1 address: {@code /ip4|ip6/…/udp/…/quic-v1}, optionally prefixed with {@code /ip6zone/INTERFACE}.
 *
 * @param zone the interface of a link-local address, or the empty string
 * @param port the port; a listener may use 0 for any
 */
record QuicAddress(IpAddress ip, String zone, int port) {
    /** Parses a multiaddr. Returns empty if it is not a QUIC v1 address. */
    static Optional<QuicAddress> of(Multiaddr address) {
        List<Component> all = new ArrayList<>(address.components());
        String zone = "";
        if (all.size() > 1 && all.getFirst().protocol() == MultiaddrProtocol.IP6ZONE) {
            zone = all.removeFirst().text();
        }
        if (all.size() != 3
                || all.get(1).protocol() != MultiaddrProtocol.UDP
                || all.get(2).protocol() != MultiaddrProtocol.QUIC_V1
                || (all.get(0).protocol() != MultiaddrProtocol.IP4 && all.get(0).protocol() != MultiaddrProtocol.IP6)) {
            return Optional.empty();
        }
        byte[] port = all.get(1).value().toArray();
        return Optional.of(new QuicAddress(
                IpAddress.of(all.get(0).value().toArray()), zone, (port[0] & 0xff) << 8 | (port[1] & 0xff)));
    }

    static QuicAddress of(InetSocketAddress socket) {
        return new QuicAddress(IpAddress.of(socket.getAddress().getAddress()), "", socket.getPort());
    }

    QuicAddress at(IpAddress otherIp, int otherPort) {
        return new QuicAddress(otherIp, zone, otherPort);
    }

    SocketProtocolFamily family() {
        return ip.v4() ? SocketProtocolFamily.INET : SocketProtocolFamily.INET6;
    }

    /**
     * Returns the socket address.
     *
     * @throws IllegalArgumentException if this machine has no interface with the zone's name
     */
    InetSocketAddress socket() {
        return SocketAddresses.of(ip, zone, port);
    }

    Multiaddr multiaddr() {
        return Multiaddr.parse((ip.v4() ? "/ip4/" : "/ip6/") + ip + "/udp/" + port + "/quic-v1");
    }
}

package dev.starling.internal.sockets.udp;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.http.address.SocketAddresses;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;

/**
 * Opens sockets that join a multicast group on one interface and for one address family. They receive nothing from
 * other interfaces.
 */
final class MulticastSocket {
    /** The TTL that RFC 6762 §11 requires. Link-local groups are not routed in any case. */
    private static final int TTL = 255;

    private MulticastSocket() {}

    /** Opens a socket on the group's port, which other programs on this machine may share. */
    static UdpSocket join(int number, String interfaceName, Endpoint group, int bufferBytes) throws IOException {
        NetworkInterface on = NetworkInterface.getByName(interfaceName);
        if (on == null) {
            throw new SocketException("there is no interface " + interfaceName + " any more");
        }
        boolean v4 = group.ip().v4();
        DatagramChannel channel = DatagramChannel.open(v4 ? StandardProtocolFamily.INET : StandardProtocolFamily.INET6);
        try {
            channel.configureBlocking(false);
            channel.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            if (channel.supportedOptions().contains(StandardSocketOptions.SO_REUSEPORT)) {
                channel.setOption(StandardSocketOptions.SO_REUSEPORT, true);
            }
            channel.setOption(StandardSocketOptions.SO_RCVBUF, bufferBytes);
            Endpoint any = new Endpoint(IpAddress.of(new byte[v4 ? 4 : 16]), group.port());
            channel.bind(SocketAddresses.of(any));
            channel.setOption(StandardSocketOptions.IP_MULTICAST_IF, on);
            channel.setOption(StandardSocketOptions.IP_MULTICAST_TTL, TTL);
            channel.setOption(StandardSocketOptions.IP_MULTICAST_LOOP, true);
            channel.join(InetAddress.getByAddress(group.ip().toArray()), on);
            return new UdpSocket(number, channel, any);
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }
}

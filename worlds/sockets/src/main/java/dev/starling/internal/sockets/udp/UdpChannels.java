package dev.starling.internal.sockets.udp;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.http.address.SocketAddresses;
import java.io.Closeable;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.SocketOption;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;

/** Opens the JDK's UDP sockets. They are non-blocking, and {@code bufferBytes} is the requested kernel buffer size for each direction. */
public final class UdpChannels {
    /** The TTL that RFC 6762 §11 requires. Link-local groups are not routed in any case. */
    private static final int MULTICAST_TTL = 255;

    private interface Setup {
        void apply(DatagramChannel channel) throws IOException;
    }

    private UdpChannels() {}

    /** Binds a socket. A {@code shared} one shares its port only for the moment of the bind. */
    public static DatagramChannel bind(InetSocketAddress local, int bufferBytes, boolean shared) throws IOException {
        return open(local, bufferBytes, channel -> {
            if (shared) {
                sharePort(channel, true);
            }
            channel.bind(local);
            if (shared) {
                sharePort(channel, false);
            }
        });
    }

    /** Opens a socket that receives only from one address. */
    public static DatagramChannel connect(InetSocketAddress remote, int bufferBytes) throws IOException {
        return open(remote, bufferBytes, channel -> channel.connect(remote));
    }

    /** Joins a multicast group on one interface, and receives nothing from the others. Other programs may share the group's port. */
    static DatagramChannel join(String interfaceName, Endpoint group, int bufferBytes) throws IOException {
        NetworkInterface on = NetworkInterface.getByName(interfaceName);
        if (on == null) {
            throw new SocketException("there is no interface " + interfaceName + " any more");
        }
        InetSocketAddress any =
                SocketAddresses.of(IpAddress.of(new byte[group.ip().v4() ? 4 : 16]), "", group.port());
        return open(any, bufferBytes, channel -> {
            channel.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            sharePort(channel, true);
            channel.bind(any);
            channel.setOption(StandardSocketOptions.IP_MULTICAST_IF, on);
            channel.setOption(StandardSocketOptions.IP_MULTICAST_TTL, MULTICAST_TTL);
            channel.setOption(StandardSocketOptions.IP_MULTICAST_LOOP, true);
            channel.join(InetAddress.getByAddress(group.ip().toArray()), on);
        });
    }

    private static DatagramChannel open(InetSocketAddress ofFamily, int bufferBytes, Setup setup) throws IOException {
        DatagramChannel channel = DatagramChannel.open(
                ofFamily.getAddress() instanceof Inet4Address
                        ? StandardProtocolFamily.INET
                        : StandardProtocolFamily.INET6);
        try {
            channel.configureBlocking(false);
            setIfSupported(channel, StandardSocketOptions.SO_RCVBUF, bufferBytes);
            setIfSupported(channel, StandardSocketOptions.SO_SNDBUF, bufferBytes);
            setup.apply(channel);
            return channel;
        } catch (IOException | RuntimeException e) {
            close(channel);
            throw e;
        }
    }

    /** With {@code SO_REUSEPORT}, only sockets of the same user can share the port. */
    static void sharePort(DatagramChannel channel, boolean shared) throws IOException {
        boolean reusePort = channel.supportedOptions().contains(StandardSocketOptions.SO_REUSEPORT);
        channel.setOption(reusePort ? StandardSocketOptions.SO_REUSEPORT : StandardSocketOptions.SO_REUSEADDR, shared);
    }

    /** Sets an option that a socket can do without, and returns whether that succeeded. */
    public static <T> boolean setIfSupported(DatagramChannel channel, SocketOption<T> option, T value) {
        try {
            channel.setOption(option, value);
            return true;
        } catch (IOException | UnsupportedOperationException unsupported) {
            // Sandboxes such as gVisor lack some options, and the BSDs refuse large buffers.
            return false;
        }
    }

    static void close(Closeable channelOrSelector) {
        try {
            channelOrSelector.close();
        } catch (IOException e) {
            // The descriptor is released in any case.
        }
    }
}

package dev.starling.internal.sockets.udp;

import dev.starling.core.Endpoint;
import dev.starling.internal.http.address.SocketAddresses;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketOption;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;

/** A bound, non-blocking UDP socket with the number by which the state machine refers to it. */
record UdpSocket(int number, DatagramChannel channel, Endpoint local) {
    /**
     * Binds a socket.
     *
     * @param bufferBytes the requested buffer size for each direction; the kernel may grant less
     */
    static UdpSocket bind(int number, Endpoint to, int bufferBytes) throws IOException {
        DatagramChannel channel =
                DatagramChannel.open(to.ip().v4() ? StandardProtocolFamily.INET : StandardProtocolFamily.INET6);
        try {
            channel.configureBlocking(false);
            trySet(channel, StandardSocketOptions.SO_RCVBUF, bufferBytes);
            trySet(channel, StandardSocketOptions.SO_SNDBUF, bufferBytes);
            channel.bind(SocketAddresses.of(to));
            Endpoint local = EndpointCache.endpointOf((InetSocketAddress) channel.getLocalAddress());
            return new UdpSocket(number, channel, local);
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    /** Returns another socket that the state machine knows by the same number. */
    UdpSocket through(DatagramChannel other) {
        return other.equals(channel)
                ? this
                : new UdpSocket(number, other, EndpointCache.endpointOf((InetSocketAddress)
                        other.socket().getLocalSocketAddress()));
    }

    private static void trySet(DatagramChannel channel, SocketOption<Integer> option, int value) {
        try {
            channel.setOption(option, value);
        } catch (IOException | UnsupportedOperationException ignored) {
            // A smaller buffer only causes more drops, which are counted.
        }
    }
}

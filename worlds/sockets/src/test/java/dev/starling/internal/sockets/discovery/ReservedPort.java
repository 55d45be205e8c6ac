package dev.starling.internal.sockets.discovery;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;

/**
 * A UDP port for the multicast DNS sockets of one test, which must all bind the same port. The port stays bound until it is
 * closed, so the kernel does not assign it to another socket in the meantime.
 */
final class ReservedPort implements AutoCloseable {
    private final DatagramSocket socket = new DatagramSocket(null);

    ReservedPort() throws IOException {
        socket.setOption(StandardSocketOptions.SO_REUSEADDR, true);
        socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        // A socket that is connected to itself receives none of the test's datagrams.
        socket.connect(socket.getLocalSocketAddress());
    }

    int number() {
        return socket.getLocalPort();
    }

    @Override
    public void close() {
        socket.close();
    }
}

package dev.starling.internal.http.site;

import dev.starling.internal.host.errno.Errno;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;

/** Binds the listening socket of a web server. */
public final class ListeningSocket {
    private static final int BACKLOG = 128;

    private ListeningSocket() {}

    /**
     * Binds a socket.
     *
     * @param host a local address, or {@code 0.0.0.0} for all
     * @param port the port, or 0 for any free one
     * @throws LocalServer.PortTaken if the port is in use
     */
    public static ServerSocket open(String host, int port) throws IOException {
        ServerSocket socket = new ServerSocket();
        try {
            // The JDK sets SO_REUSEADDR on Unix. On Windows, that option would let two servers bind the same port.
            socket.bind(new InetSocketAddress(InetAddress.getByName(host), port), BACKLOG);
            return socket;
        } catch (IOException failed) {
            socket.close();
            if (Errno.of(failed) == Errno.EADDRINUSE) {
                throw new LocalServer.PortTaken(port, failed);
            }
            throw failed;
        }
    }
}

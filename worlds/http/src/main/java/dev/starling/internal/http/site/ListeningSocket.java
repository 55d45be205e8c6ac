package dev.starling.internal.http.site;

import dev.starling.internal.host.errno.Errno;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;

/** Binds the listening socket of a web server. */
public final class ListeningSocket {
    private static final int BACKLOG = 128;

    private static final int PRIVILEGED_PORT_MAX = 1023;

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
            if (isTaken(host, port, failed)) {
                throw new LocalServer.PortTaken(port, failed);
            }
            throw failed;
        }
    }

    /** In another language, the error is known only as a {@link BindException}. Its other causes are a privileged port and a foreign address. */
    private static boolean isTaken(String host, int port, IOException failure) {
        Errno errno = Errno.of(failure);
        if (errno != Errno.OTHER || !(failure instanceof BindException) || port <= PRIVILEGED_PORT_MAX) {
            return errno == Errno.EADDRINUSE;
        }
        try {
            open(host, 0).close();
            return true;
        } catch (IOException foreignAddress) {
            return false;
        }
    }
}

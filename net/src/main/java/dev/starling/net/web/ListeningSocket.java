package dev.starling.net.web;

import dev.starling.net.socket.BindErrors;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;

/** Where browsers, or programs that speak as they do, come in. */
public final class ListeningSocket {
    private static final int BACKLOG = 128;

    private ListeningSocket() {}

    /**
     * Begins to listen.
     *
     * @param host an address of this machine; {@code 0.0.0.0} for all
     * @param port 0 for any that is free
     * @throws LocalServer.PortTaken when somebody else listens there
     */
    public static ServerSocket open(String host, int port) throws IOException {
        ServerSocket socket = new ServerSocket();
        try {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getByName(host), port), BACKLOG);
            return socket;
        } catch (IOException failed) {
            socket.close();
            if (failed instanceof BindException && BindErrors.isInUse(failed)) {
                throw new LocalServer.PortTaken(port, failed);
            }
            throw failed;
        }
    }
}

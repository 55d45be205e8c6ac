package dev.starling.internal.sockets.socket;

import dev.starling.core.IpAddress;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;

/** Finds a port number for a server that needs the same one for TCP and UDP. */
public final class FreePort {
    private static final int ATTEMPTS = 16;

    private FreePort() {}

    /** Returns a port that is free for both now. Returns 0 if the address cannot be bound, so that the caller's bind reports why. */
    public static int forTcpAndUdp(IpAddress ip) {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            try (ServerSocket tcp = new ServerSocket(0, 1, InetAddress.getAllByName(ip.toString())[0]);
                    DatagramSocket udp = new DatagramSocket(tcp.getLocalSocketAddress())) {
                return udp.getLocalPort();
            } catch (IOException taken) {
                // The next attempt gets another port.
            }
        }
        return 0;
    }
}

package dev.starling.net.quic;

import dev.starling.encoding.Multiaddr;
import dev.starling.net.socket.InterfaceAddresses;
import dev.starling.peer.link.Listening;
import java.util.List;

/** A bound UDP port that accepts QUIC connections. */
record QuicListener(QuicTransport transport, QuicSocket socket, QuicAddress wanted) implements Listening {
    @Override
    public List<Multiaddr> addresses() {
        if (!socket.channel.isOpen()) {
            return List.of();
        }
        int port = socket.channel.localAddress() == null
                ? wanted.port()
                : socket.channel.localAddress().getPort();
        if (!wanted.ip().isWildcard()) {
            return List.of(wanted.at(wanted.ip(), port).multiaddr());
        }
        return InterfaceAddresses.own().stream()
                .filter(ip -> ip.v4() == wanted.ip().v4())
                .map(ip -> wanted.at(ip, port).multiaddr())
                .toList();
    }

    @Override
    public boolean changes() {
        return wanted.ip().isWildcard();
    }

    /** Stops accepting. Accepted connections keep using the port, so it is released when the last one closes. */
    @Override
    public void close() {
        transport.close(socket);
    }
}

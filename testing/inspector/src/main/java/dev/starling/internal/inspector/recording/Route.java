package dev.starling.internal.inspector.recording;

import dev.starling.peer.Connection;
import java.util.List;

/** The transport of a connection, and whether it passes through a relay. */
record Route(String transport, boolean relayed) {
    /** The multiaddr protocols that name a transport, outermost first. */
    private static final List<String> TRANSPORTS = List.of("webrtc", "webrtc-direct", "wss", "ws", "quic-v1", "tcp");

    static Route of(Connection connection) {
        List<String> parts = List.of(connection.remoteAddress().toString().split("/", -1));
        return new Route(TRANSPORTS.stream().filter(parts::contains).findFirst().orElse("other"), connection.relayed());
    }

    @Override
    public String toString() {
        return transport + (relayed ? ", relayed" : ", direct");
    }
}

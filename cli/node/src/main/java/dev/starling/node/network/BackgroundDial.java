package dev.starling.node.network;

import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;

/** The outcome of a dial for which no caller waits. Other protocols learn of a success from the host. */
record BackgroundDial(ProtocolHost host) implements ProtocolHost.ConnectCallback {
    static final Duration TIMEOUT = Duration.ofSeconds(5);

    @Override
    public void connected(HostConnection connection) {}

    @Override
    public void failed(PeerException cause) {
        host.incrementCounter("contact-address-failed");
    }
}

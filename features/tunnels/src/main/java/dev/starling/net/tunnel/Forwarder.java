package dev.starling.net.tunnel;

import dev.starling.peer.DrainReport;
import java.time.Duration;

/** The local end of a {@link Forwarding}, which documents these methods. */
sealed interface Forwarder permits TcpForwarder, UdpForwarder {
    void start();

    TunnelAddress localAddress();

    int connections();

    DrainReport drain(Duration timeout);

    void close();
}

package dev.starling.net.tunnel;

import dev.starling.peer.DrainReport;
import java.time.Duration;

/** A local port that leads to another peer's service, from {@link Tunnels#forward}. This class is thread-safe. */
public final class Forwarding implements AutoCloseable {
    private final Forwarder forwarder;

    Forwarding(Forwarder forwarder) {
        this.forwarder = forwarder;
    }

    /** Returns the bound address, which has the actual port if port 0 was requested. */
    public TunnelAddress localAddress() {
        return forwarder.localAddress();
    }

    /** Returns the number of open connections. A UDP port counts as one while it is in use. */
    public int connections() {
        return forwarder.connections();
    }

    /**
     * Resets new connections, blocks until the open ones have ended or the timeout has elapsed, and then {@linkplain #close closes}
     * this forwarding. Draining the peer includes it. A UDP port closes at once.
     *
     * @return the connections that were cut off
     */
    public DrainReport drain(Duration timeout) {
        return forwarder.drain(timeout);
    }

    /** Stops listening and resets the open connections, without blocking. Closing the peer does the same. */
    @Override
    public void close() {
        forwarder.close();
    }
}

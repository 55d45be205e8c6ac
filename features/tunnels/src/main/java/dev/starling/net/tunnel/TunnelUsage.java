package dev.starling.net.tunnel;

import dev.starling.encoding.PeerId;

/** The use of one service with one remote peer, from {@link Tunnels#usage}. Instances are immutable and thread-safe. */
public final class TunnelUsage {
    private final TunnelStreams.Key key;
    private final int connections;
    private final int waitingConnections;
    private final long sentBytes;
    private final long receivedBytes;

    TunnelUsage(TunnelStreams.Key key, int connections, int waitingConnections, long sentBytes, long receivedBytes) {
        this.key = key;
        this.connections = connections;
        this.waitingConnections = waitingConnections;
        this.sentBytes = sentBytes;
        this.receivedBytes = receivedBytes;
    }

    /** Returns the name of the service. */
    public String name() {
        return key.name();
    }

    /** Returns the peer at the other end. For a caller that acts for another identity, it is that identity. */
    public PeerId peer() {
        return key.peer();
    }

    /** Returns true if the local peer exposes the service, and false if it uses the other peer's. */
    public boolean exposed() {
        return key.exposed();
    }

    /** Returns the number of open connections, including those that are waiting. */
    public int connections() {
        return connections;
    }

    /** Returns the number of connections that are waiting to resume. */
    public int waitingConnections() {
        return waitingConnections;
    }

    /** Returns the number of bytes that open and ended connections have sent. */
    public long sentBytes() {
        return sentBytes;
    }

    /** Returns the number of bytes that open and ended connections have received. */
    public long receivedBytes() {
        return receivedBytes;
    }

    @Override
    public String toString() {
        return name() + (exposed() ? " for " : " at ") + peer() + ": " + connections + " open, " + sentBytes
                + " bytes sent, " + receivedBytes + " received";
    }
}

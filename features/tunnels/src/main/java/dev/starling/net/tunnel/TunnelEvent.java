package dev.starling.net.tunnel;

import dev.starling.encoding.PeerId;

/** Something that happened to one connection of a tunnel. Instances are immutable and thread-safe. */
public final class TunnelEvent {
    /** The kinds of events. Later releases may add more. */
    public enum Kind {
        /** A connection has started. */
        OPENED,
        /** Both sides have ended a connection in order. */
        CLOSED,
        /** A connection could not be established, or was aborted in both directions. */
        FAILED,
        /** A peer without permission was turned away before it reached the target. */
        REFUSED,
        /** There is no direct path to the peer, so connections go through a relay. */
        RELAYED,
        /** An open connection has lost its network path, and is waiting to resume. */
        WAITING,
        /** A connection that was waiting continues. */
        RESUMED
    }

    private final Kind kind;
    private final String name;
    private final PeerId peer;
    private final String reason;
    private final long sentBytes;
    private final long receivedBytes;
    private final boolean exposed;

    TunnelEvent(Kind kind, String name, PeerId peer, String reason, long sentBytes, long receivedBytes) {
        this(kind, name, peer, reason, sentBytes, receivedBytes, /* exposed= */ false);
    }

    private TunnelEvent(
            Kind kind, String name, PeerId peer, String reason, long sentBytes, long receivedBytes, boolean exposed) {
        this.exposed = exposed;
        this.kind = kind;
        this.name = name;
        this.peer = peer;
        this.reason = reason;
        this.sentBytes = sentBytes;
        this.receivedBytes = receivedBytes;
    }

    TunnelEvent(Kind kind, String name, PeerId peer, String reason) {
        this(kind, name, peer, reason, 0, 0);
    }

    /** Returns this event as one of a service that the local peer exposes. */
    TunnelEvent asExposed() {
        return new TunnelEvent(kind, name, peer, reason, sentBytes, receivedBytes, /* exposed= */ true);
    }

    /** Returns true if the local peer exposes the service, and false if it uses the other peer's. */
    public boolean exposed() {
        return exposed;
    }

    /** Returns what happened. */
    public Kind kind() {
        return kind;
    }

    /** Returns the name of the service. */
    public String name() {
        return name;
    }

    /**
     * Returns the peer at the other end. For a caller that acts for another identity, it is that identity. If nobody has
     * responded at an address without a peer id, it is the local peer.
     */
    public PeerId peer() {
        return peer;
    }

    /** Returns a human-readable explanation, or an empty string if the connection opened, resumed or closed normally. */
    public String reason() {
        return reason;
    }

    /** Returns the number of bytes that an ended connection has sent to the peer. */
    public long sentBytes() {
        return sentBytes;
    }

    /** Returns the number of bytes that an ended connection has received from the peer. */
    public long receivedBytes() {
        return receivedBytes;
    }

    @Override
    public String toString() {
        return kind + " " + name + " " + peer + (reason.isEmpty() ? "" : ": " + reason);
    }
}

package dev.starling.internal.host.libp2p;

import static dev.starling.internal.core.util.Nanos.SECOND;

import java.util.List;

/**
 * Decides on which connection the new streams of one connection open. A connection that an application holds keeps working when the host
 * or the remote peer replaces it, unless the application has closed it. This class is thread-safe.
 */
final class Handover {
    /** Less than the idle time after which the dialer of a duplicate closes it, by more than a round trip. */
    private static final long DUPLICATE_IDLE_NS = 2 * SECOND;

    private final HostedConnection connection;
    private volatile boolean superseded;
    private volatile boolean closedOnPurpose;
    private volatile boolean removed;

    Handover(HostedConnection connection) {
        this.connection = connection;
    }

    void setSuperseded(boolean value) {
        superseded = value;
    }

    boolean isSuperseded() {
        return superseded;
    }

    /** Records a call of {@code close}. The host marks a connection as superseded before it closes it for a replacement. */
    void onClose() {
        closedOnPurpose = true;
    }

    /** Records that the connection has left the host's table, and whether another one to its peer is open. */
    void onRemoved(boolean replaced) {
        if (replaced && !closedOnPurpose) {
            superseded = true;
        }
        removed = true;
    }

    /** Returns whether the connection should get no new streams while there is another. */
    boolean isReplaceable() {
        // The host learns later than the application that a connection has ended.
        return (!connection.isOpen() && !closedOnPurpose && !removed) || superseded;
    }

    /** Returns the connection for a new stream among all those to the peer. It is this one, unless there is a better one. */
    HostedConnection choose(List<HostedConnection> all) {
        HostedConnection best = connection;
        for (HostedConnection other : all) {
            if (other.isOpen() && (other.handover.rank() < best.handover.rank() || best.handover.yieldsTo(other))) {
                best = other;
            }
        }
        return best;
    }

    private int rank() {
        if (isReplaceable()) {
            return connection.isOpen() ? 2 : 3;
        }
        return connection.relayed() ? 1 : 0;
    }

    /** Returns whether the remote peer may be closing this connection as a duplicate of the other, which would lose a new stream. */
    private boolean yieldsTo(HostedConnection other) {
        return !connection.outbound()
                && other.outbound()
                && connection.isOpen()
                && other.handover.rank() <= rank()
                && !other.activityMonitor().isSilent()
                && connection.host().options().identity().peerId().compareTo(connection.remote()) < 0
                && connection.streams.isIdleFor(DUPLICATE_IDLE_NS);
    }
}

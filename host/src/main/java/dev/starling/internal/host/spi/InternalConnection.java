package dev.starling.internal.host.spi;

import dev.starling.internal.host.flow.DatagramFrames;
import dev.starling.internal.host.protocol.Traffic;
import dev.starling.internal.host.transport.CircuitQuota;
import dev.starling.internal.host.transport.ConnectionProgress;
import dev.starling.peer.Connection;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.RelayLimit;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.HostConnection;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The parts of a host's connection that Starling's own protocols use. Methods may be called from any thread. */
@SuppressWarnings("exports") // A module sees only those of the named types that it uses.
public interface InternalConnection extends HostConnection, ApplicationConnection {
    /**
     * Returns the host's own connection, without any decorator.
     *
     * @throws PeerException with {@code UNSUPPORTED} if Starling has not created it
     */
    static InternalConnection of(Connection connection) {
        return Internals.cast(connection, ApplicationConnection.class).undecorated();
    }

    /**
     * Returns the quota behind a relay's limit.
     *
     * @throws PeerException with {@code UNSUPPORTED} if Starling has not created it
     */
    static CircuitQuota quotaOf(RelayLimit limit) {
        return Internals.cast(limit, CircuitQuota.class);
    }

    @Override
    default InternalConnection undecorated() {
        return this;
    }

    /** Returns the activity monitor of this connection. */
    Traffic activityMonitor();

    ConnectionProgress progress();

    /** Returns the quota behind {@link #relayLimit}. */
    Optional<CircuitQuota> limitedQuota();

    /**
     * Accounts for an application's write before it happens.
     *
     * @throws PeerException with {@code LIMITED} if the write would exceed the relay's limit
     */
    void beforeWrite(int bytes);

    /** Returns null unless both sides support unreliable frames. */
    @Nullable
    DatagramFrames datagramFrames();

    /** Returns the number of bytes that its streams have written and received. */
    long streamBytes();

    /**
     * Opens a stream, writes a request and sends the FIN in one packet, without blocking, and returns its stream, which is closed for writing. If the stream cannot be opened, a read throws
     * what {@code open} would have thrown. The caller must reset the stream after its own timeout.
     *
     * @param request a short message, which does not count against memory limits
     */
    Stream sendRequest(String protocol, byte[] request);

    /**
     * Completes {@code passed} when the multiplexer has delivered as many bytes as it holds now, or with false when the connection ends.
     * The caller can end the wait by completing it.
     */
    void afterEarlierWrites(Pending<Boolean> passed);

    /** Sets whether new streams open on another connection to the same peer. Open streams are not affected. */
    void setSuperseded(boolean superseded);

    /** Returns the open connection on which new streams open instead if this one is superseded, and otherwise this one. */
    HostConnection successor();

    /** Returns the connection to which a protocol must move its long-lived streams, if there is one. */
    default Optional<HostConnection> replacement() {
        return Optional.of(successor()).filter(next -> !next.equals(this));
    }

    /** Supersedes this connection and closes it gracefully, without failing an application that still holds it. */
    default void retire() {
        setSuperseded(true);
        close();
    }
}

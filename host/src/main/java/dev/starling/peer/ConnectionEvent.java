package dev.starling.peer;

import dev.starling.encoding.Multiaddr;

/**
 * A lifecycle event of a libp2p connection or stream, delivered to the listeners of {@link Peer#onConnection} on the
 * host's event loop. Events are immutable and thread-safe.
 */
public sealed interface ConnectionEvent {
    /** A connection has completed its handshake and is ready for use. */
    record Opened(Connection connection) implements ConnectionEvent {}

    /**
     * The remote peer has sent its identify information.
     *
     * @param identified the complete current information
     * @param pushed true for a pushed update, and false for the response to the initial request
     */
    record Identified(Connection connection, Connection.Identified identified, boolean pushed)
            implements ConnectionEvent {}

    /**
     * A connection has closed.
     *
     * @param code a short identifier of the cause, such as {@code normal}, {@code trimmed} or {@code timeout}
     * @param reason a human-readable description of the cause
     */
    record Closed(Connection connection, String code, String reason) implements ConnectionEvent {}

    /**
     * An inbound connection attempt was rejected or failed before it was established.
     *
     * @param remote the address from which the attempt came
     * @param code a short identifier of the cause
     * @param reason a human-readable description of the cause
     */
    record Refused(Multiaddr remote, String code, String reason) implements ConnectionEvent {}

    /**
     * A stream for an application protocol has been opened.
     *
     * @param outbound whether the local peer opened it
     */
    record StreamOpened(Connection connection, String protocol, boolean outbound) implements ConnectionEvent {}

    /**
     * A stream that was reported by {@link StreamOpened} has ended.
     *
     * @param outbound whether the local peer opened it
     * @param code a short identifier of the cause, such as {@code finished} or {@code reset}
     */
    record StreamClosed(Connection connection, String protocol, boolean outbound, String code)
            implements ConnectionEvent {}
}

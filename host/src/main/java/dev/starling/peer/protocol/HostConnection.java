package dev.starling.peer.protocol;

import dev.starling.peer.Connection;
import java.util.List;

/**
 * The non-blocking view of a connection for host protocols. Do not call the blocking methods of {@link Connection} on
 * an event loop.
 *
 * <p>Applications do not implement this interface, and it may gain methods.
 */
public interface HostConnection extends Connection {
    /** Returns the event loop on which this connection and its streams run. May be called from any thread. */
    LinkLoop loop();

    /**
     * Closes the connection immediately. Its streams end with the given code and reason, unless it has already failed
     * for another reason. Call this on {@link #loop()}.
     */
    void abort(String code, String reason);

    /**
     * Returns whether the remote peer has announced support for this protocol id through identify. May be called from
     * any thread.
     */
    boolean supportsProtocol(String protocol);

    /**
     * Opens a stream for the first of the protocols that the remote peer supports, and runs a state machine on it. Call
     * this on {@link #loop()}, where the callbacks of {@code use} also run. A failure is reported to
     * {@link StreamUse.Result#ended}, possibly inside this call.
     *
     * @return the handle for writing to the stream
     */
    OpenedStream open(List<String> protocols, StreamUse<?> use);
}

package dev.starling.rpc;

import dev.starling.encoding.PeerId;
import dev.starling.peer.Connection;
import dev.starling.services.Deadline;
import java.time.Duration;

/** The caller and the deadline of a call that a handler is serving. This class is thread-safe and does not block. */
public final class RpcCall {
    private final Connection connection;
    private final Deadline deadline;

    RpcCall(Connection connection, Deadline deadline) {
        this.connection = connection;
        this.deadline = deadline;
    }

    /** Returns the caller's peer id, which the connection's handshake has authenticated. */
    public PeerId caller() {
        return connection.remote();
    }

    /** Returns the connection on which the call arrived. */
    public Connection connection() {
        return connection;
    }

    /**
     * Returns how much longer the caller waits, or zero after its deadline. The value is too high by the time that the
     * request took to arrive. Use it as the timeout of nested calls.
     */
    public Duration remaining() {
        return deadline.remaining();
    }

    /** Returns whether the caller's deadline has passed, so that a response would be discarded. */
    public boolean isExpired() {
        return deadline.isExpired();
    }
}

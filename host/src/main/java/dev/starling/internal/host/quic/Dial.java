package dev.starling.internal.host.quic;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.internal.host.transport.ConnectionAcceptor;
import dev.starling.internal.quic.Closure;
import dev.starling.internal.quic.QuicConnection;

/**
 * An outbound connection until its handshake has ended. Its last flight then waits until the host uses the connection. The server therefore
 * never completes a dial that is cancelled or loses its race, and opens no streams that would be lost.
 */
record Dial(QuicSocket socket, QuicConnection connection, Attempt attempt, ConnectionAcceptor connected)
        implements QuicSocket.Owner {
    private static final long HOLD_NS_MAX = SECOND;

    @Override
    public void changed() {
        if (attempt.isCancelled()) {
            connection.close(0);
        }
        Closure closure = connection.closure();
        if (closure != null) {
            end(Closures.code(closure), Closures.reason(closure));
        } else if (connection.state() == QuicConnection.State.OPEN) {
            attempt.onCancel(() -> {});
            connection.holdUntil(socket.transport.loop.nowNs() + HOLD_NS_MAX);
            socket.establish(connection, connected, "links-dialed");
        }
    }

    @Override
    public void end(String code, String reason) {
        socket.forget(connection);
        attempt.fail(code, reason);
    }
}

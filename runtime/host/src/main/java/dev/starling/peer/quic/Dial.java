package dev.starling.peer.quic;

import dev.starling.core.Endpoint;
import dev.starling.encoding.PeerId;
import dev.starling.peer.link.Dialing;
import dev.starling.peer.link.LinkAcceptor;
import dev.starling.peer.link.LinkLoop;
import dev.starling.quic.Closure;
import dev.starling.quic.QuicConnection;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** An outbound connection until its handshake has ended. Except for {@link #cancel}, it runs on the socket's event loop. */
final class Dial implements Dialing {
    private final MachineSocket socket;
    private final LinkLoop hostLoop;
    private final LinkAcceptor connected;
    private final Failure failure;
    private @Nullable QuicConnection pending;
    private volatile boolean cancelled;

    Dial(MachineSocket socket, LinkLoop hostLoop, LinkAcceptor connected, Failure failure) {
        this.socket = socket;
        this.hostLoop = hostLoop;
        this.connected = connected;
        this.failure = failure;
    }

    void begin(Endpoint to, Optional<PeerId> expected) {
        pending = socket.connect(to, expected, this::changed);
    }

    private void changed() {
        QuicConnection connection = pending;
        if (connection == null || cancelled || connection.state() == QuicConnection.State.HANDSHAKING) {
            return;
        }
        pending = null;
        Closure closure = connection.closure();
        if (closure == null) {
            socket.establish(connection, connected);
            return;
        }
        String reason = "cannot connect to " + MachineLink.multiaddr(connection.remoteAddress()) + ": "
                + Closures.reason(closure);
        hostLoop.execute(() -> {
            if (!cancelled) {
                failure.failed(Closures.code(closure), reason);
            }
        });
    }

    @Override
    public void cancel() {
        cancelled = true;
        socket.loop.execute(() -> {
            if (pending != null) {
                pending.close(0);
                socket.schedule();
            }
        });
    }
}

package dev.starling.internal.webrtc.loop;

import dev.starling.core.Endpoint;
import dev.starling.internal.host.loop.DatagramEventLoop;
import dev.starling.internal.webrtc.datachannel.Session;
import dev.starling.internal.webrtc.ice.Pacer;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The event loop of some WebRTC sessions, with the state that they share. */
public final class SocketLoop extends DatagramEventLoop {
    private final Set<SessionRunner> sessions = new LinkedHashSet<>();
    private final Pacer pacer = new Pacer();
    private @Nullable LocalNames localNames;

    SocketLoop(ProtocolHost host, Optional<Endpoint> first) {
        super(host, "WebRTC", first);
    }

    Pacer pacer() {
        return pacer;
    }

    LocalNames localNames() {
        if (localNames == null) {
            localNames = new LocalNames(this);
        }
        return localNames;
    }

    /** Returns the sessions that have not ended, to which a session adds itself. */
    Set<SessionRunner> sessions() {
        return sessions;
    }

    /** Aborts the remaining sessions and stops the loop. */
    @Override
    public void close() {
        execute(() ->
                List.copyOf(sessions).forEach(session -> session.abort(Session.CLOSED, "the local peer was closed")));
        super.close();
    }
}

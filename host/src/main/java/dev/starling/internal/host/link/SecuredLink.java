package dev.starling.internal.host.link;

import dev.starling.internal.host.flow.DatagramFrames;
import dev.starling.internal.libp2p.swarm.ConnectionSetup;
import dev.starling.internal.libp2p.swarm.ConnectionStack;
import dev.starling.internal.libp2p.yamux.YamuxMachine;
import dev.starling.peer.protocol.Link;
import java.util.Collections;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A link that provides its own security and stream multiplexing, as QUIC and WebRTC do. It supplies the connection's
 * state machine, which replaces Noise or TLS and yamux. The machine's {@code Down} outputs are written to the link.
 */
@SuppressWarnings("exports") // Only Starling's own modules use this interface.
public interface SecuredLink extends Link {
    /** Creates the connection's state machine. The host calls this once, on the link's event loop. */
    ConnectionStack connection(ConnectionSetup setup);

    /** Creates the state machine of a link whose receive windows grow within the host's memory limits. By default, they do not. */
    default ConnectionStack connection(ConnectionSetup setup, YamuxMachine.Growth growth) {
        return connection(setup);
    }

    /** Returns the link's unreliable frames, or null if its transport has none. May be called from any thread. */
    default @Nullable DatagramFrames datagramFrames() {
        return null;
    }

    /** Returns the values of {@link dev.starling.peer.Connection#counters}. May be called from any thread. */
    default SortedMap<String, Long> counters() {
        return Collections.emptySortedMap();
    }

    /**
     * Returns the written bytes that wait, or 0 if only the peer's readers hold them back. Runs on the link's event loop.
     *
     * @param unsentBytes the bytes that this link has not yet reported as sent
     */
    default int backlogBytes(int unsentBytes) {
        return unsentBytes;
    }
}

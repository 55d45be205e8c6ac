package dev.starling.peer.link;

import dev.starling.mux.YamuxMachine;
import dev.starling.swarm.ConnectionSetup;
import dev.starling.swarm.ConnectionStack;

/**
 * A link that provides its own security and stream multiplexing, as QUIC and WebRTC do. It supplies the connection's
 * state machine, which replaces Noise or TLS and yamux. The machine's {@code Down} outputs are written to the link.
 */
public interface SecuredLink extends Link {
    /** Creates the connection's state machine. The host calls this once, on the link's event loop. */
    ConnectionStack connection(ConnectionSetup setup);

    /** Creates the state machine of a link whose receive windows grow within the host's memory limits. By default, they do not. */
    default ConnectionStack connection(ConnectionSetup setup, YamuxMachine.Growth growth) {
        return connection(setup);
    }
}

package dev.starling.peer.link;

import dev.starling.swarm.ConnectionSetup;
import dev.starling.swarm.ConnectionStack;

/**
 * A link that brings its own security and streams, as QUIC and WebRTC do: in place of Noise or TLS and yamux over its bytes, its own
 * machine is the connection. What the machine puts out as {@code Down} is written to the link.
 */
public interface SecuredLink extends Link {
    /** Makes the machine, once; on the link's loop. */
    ConnectionStack connection(ConnectionSetup setup);
}

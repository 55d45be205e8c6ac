package dev.starling.internal.webrtc.ice;

import dev.starling.core.Endpoint;
import dev.starling.core.Env;

/** The local end of a candidate pair: the agent's socket, or an allocation on a TURN server. */
interface Base {
    void send(Endpoint to, byte[] datagram, Env<?> env);

    boolean isRelayed();

    boolean canReach(Endpoint remote);
}

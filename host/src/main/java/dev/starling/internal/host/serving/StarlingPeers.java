package dev.starling.internal.host.serving;

import dev.starling.peer.protocol.HostConnection;

/** Recognises Starling peers, which need none of the workarounds for other implementations. */
public final class StarlingPeers {
    /** The protocol of liveness probes, which only Starling serves. */
    public static final String PROBE_PROTOCOL = "/starling/pulse/1.0.0";

    private StarlingPeers() {}

    /** Returns whether identify has shown that the remote peer is Starling. */
    public static boolean isStarling(HostConnection connection) {
        return connection.supportsProtocol(PROBE_PROTOCOL);
    }
}

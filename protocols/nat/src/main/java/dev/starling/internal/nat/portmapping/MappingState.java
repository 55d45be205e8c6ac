package dev.starling.internal.nat.portmapping;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The state of one port that is mapped or waiting to be mapped. */
final class MappingState {
    final PortMapping localPort;
    private final Bytes nonce;
    /** The session that has mapped the port or is requesting the mapping. */
    @Nullable
    MappingSession session;

    @Nullable
    Endpoint external;
    /** The time at which the mapping was last granted. The next field is its expiry time. */
    long sinceNs;

    long untilNs = Env.NEVER;
    /** The time of the next request or renewal. */
    long nextNs;
    /** Whether all protocols failed in the last attempt. */
    boolean failed;
    /** Whether the mapping is to be deleted. */
    boolean deleting;
    /** The sessions that have refused this port, with their reasons. */
    final Map<MappingSession, String> refused = new LinkedHashMap<>();

    MappingState(PortMapping localPort, Bytes nonce, long nowNs) {
        this.localPort = localPort;
        this.nonce = nonce;
        nextNs = nowNs;
    }

    /** Returns the request for this port. It suggests the current external port, or else the internal one. */
    MappingRequest request() {
        Endpoint known = external;
        return new MappingRequest(localPort, nonce, known == null ? localPort.port() : known.port());
    }
}

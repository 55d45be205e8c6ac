package dev.starling.peer.listen;

import dev.starling.encoding.PeerId;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.relay.CircuitLimit;
import dev.starling.util.BoundedMap;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;

/** Remembers which relays limit their circuits. Such a relay is a public service, which must be asked rarely. This class is thread-safe. */
public final class LimitedRelays implements HostProtocol {
    private static final int RELAYS_MAX = 256;

    private final Map<PeerId, Boolean> limited = Collections.synchronizedMap(BoundedMap.lru(RELAYS_MAX));

    /** Records the limit that a relay has stated with a reservation. */
    public static void record(ProtocolHost host, PeerId relay, CircuitLimit limit) {
        host.findProtocol(LimitedRelays.class).ifPresent(relays -> relays.limited.put(relay, limit.limited()));
    }

    /** Returns whether a relay has last stated a limit, or empty if it has granted no reservation. */
    public static Optional<Boolean> isLimited(ProtocolHost host, PeerId relay) {
        return host.findProtocol(LimitedRelays.class).map(relays -> relays.limited.get(relay));
    }
}

package dev.starling.reach;

import dev.starling.encoding.Multiaddr;
import dev.starling.peer.Connection.Identified;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.StreamService;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Notifies a dialer that it has connected through a mapped port, which it cannot distinguish from any other public
 * address.
 */
final class MappedPortNotifier implements HostProtocol {
    private static final String PROTOCOL = "/starling/mapped/1.0.0";

    private final PathTracker paths;
    private final Supplier<List<Multiaddr>> mapped;

    /** @param mapped returns the currently mapped addresses; called on the host's event loop */
    MappedPortNotifier(PathTracker paths, Supplier<List<Multiaddr>> mapped) {
        this.paths = paths;
        this.mapped = mapped;
    }

    @Override
    public Map<String, StreamService> serves() {
        return Map.of(PROTOCOL, connection -> {
            if (connection.outbound() && !connection.relayed()) {
                paths.mapped(connection.remote());
            }
            return UdpTraversalService.emptyStream();
        });
    }

    @Override
    public void identified(HostConnection connection, Identified identified) {
        if (connection.outbound()
                || connection.relayed()
                || identified
                        .message()
                        .observedAddress()
                        .filter(mapped.get()::contains)
                        .isEmpty()) {
            return;
        }
        paths.mapped(connection.remote());
        if (connection.supportsProtocol(PROTOCOL)) {
            connection.loop().execute(() -> connection.open(List.of(PROTOCOL), UdpTraversalService.emptyStream()));
        }
    }
}

package dev.starling.reach;

import dev.starling.internal.host.listen.PortMappingControl;
import dev.starling.peer.Connection.Identified;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamService;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Notifies a dialer that it has connected through a mapped port, which it cannot distinguish from any other public
 * address. Every host has this protocol, so it also starts a mapper that is enabled later.
 */
final class MappedPortNotifier implements PortMappingControl {
    private static final String PROTOCOL = "/starling/mapped/1.0.0";

    private final PathTracker paths;
    private final PortMapper mapper;

    MappedPortNotifier(PathTracker paths, PortMapper mapper) {
        this.paths = paths;
        this.mapper = mapper;
    }

    @Override
    public void setLease(ProtocolHost host, Duration lease) {
        mapper.setLease(lease);
        if (host.findProtocol(PortMapper.class).isEmpty()) {
            host.add(mapper);
        }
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
                        .filter(mapper.addresses()::contains)
                        .isEmpty()) {
            return;
        }
        paths.mapped(connection.remote());
        if (connection.supportsProtocol(PROTOCOL)) {
            connection.loop().execute(() -> connection.open(List.of(PROTOCOL), UdpTraversalService.emptyStream()));
        }
    }
}

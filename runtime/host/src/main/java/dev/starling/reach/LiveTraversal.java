package dev.starling.reach;

import dev.starling.encoding.PeerId;
import dev.starling.peer.listen.LiveOptions;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;

/** Applies changed options to the protocols for NAT traversal. */
record LiveTraversal(PortMapper mapper, RelayClient relays) implements LiveOptions.Traversal {
    @Override
    public void setPortLease(ProtocolHost host, Duration lease) {
        mapper.setLease(lease);
        if (host.findProtocol(PortMapper.class).isEmpty()) {
            host.add(mapper);
        }
    }

    @Override
    public void release(PeerId relay) {
        relays.release(relay);
    }
}

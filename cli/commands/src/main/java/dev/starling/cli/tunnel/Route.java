package dev.starling.cli.tunnel;

import dev.starling.cli.address.NamedPeer;
import dev.starling.net.tunnel.TunnelAddress;
import java.util.Optional;

/**
 * One service that {@code forward} connects to.
 *
 * @param local the address to listen on, or empty for stdin and stdout
 */
record Route(NamedPeer peer, String name, Optional<TunnelAddress> local) {
    boolean hasSameService(Route other) {
        return name.equals(other.name)
                && peer.address().peerId().isPresent()
                && peer.address().peerId().equals(other.peer.address().peerId());
    }
}

package dev.starling.internal.libp2p.discovery;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import java.util.List;

/**
 * An event from an {@link MdnsMachine}. The information is not authenticated, so the dialer must verify the peer id.
 */
public sealed interface MdnsEvent {
    /**
     * A peer on the local network was discovered, or its addresses have changed.
     *
     * @param addresses all currently valid addresses, each ending in {@code /p2p} and this peer id; never empty
     */
    record Found(PeerId peer, List<Multiaddr> addresses) implements MdnsEvent {
        public Found {
            addresses = List.copyOf(addresses);
        }
    }

    /** The peer has sent a goodbye, or its records have expired. */
    record Lost(PeerId peer) implements MdnsEvent {}
}

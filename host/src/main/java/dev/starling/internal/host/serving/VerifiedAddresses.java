package dev.starling.internal.host.serving;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.List;
import java.util.function.Consumer;

/**
 * The addresses at which this host has reached a peer. A protocol that keeps dialing a lost peer holds on to them, because the peer store
 * forgets an address that keeps failing, and any other address backs off for minutes.
 */
public final class VerifiedAddresses {
    private static final int ADDRESSES_MAX = 2;

    private VerifiedAddresses() {}

    /** Passes a peer's best verified addresses to a callback on the host's event loop, unless there are no such addresses. */
    public static void of(ProtocolHost host, PeerId peer, Consumer<List<Multiaddr>> use) {
        host.withPeerBook(book -> {
            List<Multiaddr> verified = book.addresses(peer, host.eventLoop().nowNs()).stream()
                    .filter(address -> book.confirmed(peer, address))
                    .limit(ADDRESSES_MAX)
                    .toList();
            if (!verified.isEmpty()) {
                use.accept(verified);
            }
        });
    }
}

package dev.starling.internal.host.flow;

import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import java.util.List;
import java.util.Optional;

/** Finds the TCP address to which a flow of data can move from a QUIC connection. */
public final class TcpAlternative {
    private TcpAlternative() {}

    /** Returns one of the peer's listen addresses that has plain TCP and the IP address at which the peer is connected. */
    public static Optional<Multiaddr> of(Multiaddr connected, List<Multiaddr> listening) {
        return listening.stream()
                .filter(address -> address.has(MultiaddrProtocol.TCP)
                        && address.components().size() == 2)
                .filter(address -> address.endpoint()
                        .map(Endpoint::ip)
                        .equals(connected.endpoint().map(Endpoint::ip)))
                .findFirst();
    }
}

package dev.starling.internal.host.quic;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import java.util.List;
import java.util.Optional;

/**
 * An address of the form {@code /ip4|ip6/…/udp/…/quic-v1}, which {@code /ip6zone/INTERFACE} may precede.
 *
 * @param zone the interface of a link-local address, or the empty string
 */
public record QuicAddress(Endpoint endpoint, String zone) {
    private static final Multiaddr QUIC_V1 = Multiaddr.parse("/quic-v1");

    /** Parses a multiaddr and ignores its peer id. Returns empty for any other transport. */
    public static Optional<QuicAddress> of(Multiaddr address) {
        if (!address.has(MultiaddrProtocol.QUIC_V1)) {
            return Optional.empty();
        }
        List<Multiaddr.Component> all = address.withoutPeerId().orElse(address).components();
        String zone = "";
        if (all.getFirst().protocol() == MultiaddrProtocol.IP6ZONE) {
            zone = all.getFirst().text();
            all = all.subList(1, all.size());
        }
        if (all.size() != 3
                || (all.get(0).protocol() != MultiaddrProtocol.IP4 && all.get(0).protocol() != MultiaddrProtocol.IP6)
                || all.get(1).protocol() != MultiaddrProtocol.UDP) {
            return Optional.empty();
        }
        IpAddress ip = IpAddress.of(all.get(0).value().toArray());
        return Optional.of(
                new QuicAddress(new Endpoint(ip, Integer.parseInt(all.get(1).text())), zone));
    }

    public static Multiaddr multiaddr(Endpoint endpoint) {
        return Multiaddr.of(endpoint, "udp").encapsulate(QUIC_V1);
    }

    public IpAddress ip() {
        return endpoint.ip();
    }

    public boolean canBeDialed() {
        return endpoint.port() != 0 && !ip().isWildcard();
    }

    /** Returns the wildcard address of this family with a port. */
    QuicAddress wildcard(int port) {
        return new QuicAddress(new Endpoint(ip().v4() ? IpAddress.ANY : IpAddress.parse("::"), port), "");
    }
}

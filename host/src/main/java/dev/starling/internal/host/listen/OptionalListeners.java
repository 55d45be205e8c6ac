package dev.starling.internal.host.listen;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.peer.PeerException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Listen addresses without which a peer can run. The host binds them
 * after the required ones. A simulated world ignores them unless it is strict.
 *
 * @param failures receives a message for each address that cannot be bound
 */
public record OptionalListeners(List<Multiaddr> addresses, Consumer<String> failures) {
    private static final Multiaddr QUIC = Multiaddr.parse("/quic-v1");

    public OptionalListeners {
        addresses = List.copyOf(addresses);
    }

    /** Returns the IPv6 counterpart of a TCP listener, followed by QUIC for both families on one UDP port, or any for 0. */
    public static List<Multiaddr> beside(Endpoint tcp, int quicPort) {
        List<Multiaddr> all = new ArrayList<>(ipv6Beside(tcp));
        all.addAll(quicOn(new Endpoint(tcp.ip(), quicPort)));
        return all;
    }

    /** Returns a QUIC listener and its IPv6 counterpart. */
    public static List<Multiaddr> quicOn(Endpoint udp) {
        return Stream.concat(Stream.of(udp.ip()), ipv6(udp.ip()).stream())
                .map(ip -> quic(ip, udp.port()))
                .toList();
    }

    /** Returns the IPv6 counterpart of a TCP listener. Only the wildcard address and 127.0.0.1 have one. */
    public static List<Multiaddr> ipv6Beside(Endpoint tcp) {
        return ipv6(tcp.ip()).map(ip -> Multiaddr.of(new Endpoint(ip, tcp.port()), "tcp")).stream()
                .toList();
    }

    private static Optional<IpAddress> ipv6(IpAddress ip) {
        if (ip.v4() && ip.isWildcard()) {
            return Optional.of(IpAddress.parse("::"));
        }
        return ip.equals(IpAddress.parse("127.0.0.1")) ? Optional.of(IpAddress.parse("::1")) : Optional.empty();
    }

    public static Multiaddr quic(IpAddress ip, int port) {
        return Multiaddr.of(new Endpoint(ip, port), "udp").encapsulate(QUIC);
    }

    /**
     * Opens the listeners, and returns the number of failures. IPv6 addresses are skipped on a machine without IPv6.
     *
     * @param listen binds one address
     */
    public int open(LinkDriver world, Consumer<Multiaddr> listen) {
        boolean ipv6 = world.hasIpv6();
        boolean quic = true;
        int failed = 0;
        for (Multiaddr address : addresses) {
            boolean isQuic = address.has(MultiaddrProtocol.QUIC_V1);
            if ((isQuic && !quic) || (address.has(MultiaddrProtocol.IP6) && !ipv6)) {
                continue;
            }
            try {
                listen.accept(address);
            } catch (PeerException e) {
                failed++;
                if (isQuic && e.code() == PeerException.Code.UNSUPPORTED) {
                    quic = false;
                    failures.accept("listening on TCP only: " + e.getMessage());
                } else {
                    failures.accept("continuing without the listener " + address + ": " + e.getMessage());
                }
            }
        }
        return failed;
    }

    /** Returns the default listeners, extended by IPv6 and QUIC, and those of the application. TCP precedes QUIC. */
    public static List<OptionalListeners> of(
            List<Multiaddr> byDefault, List<OptionalListeners> added, LinkDriver world) {
        List<OptionalListeners> all = new ArrayList<>();
        List<Multiaddr> defaults = new ArrayList<>(byDefault);
        for (Multiaddr address : List.copyOf(defaults)) {
            address.endpoint().ifPresent(at -> defaults.addAll(beside(at, 0)));
        }
        if (!defaults.isEmpty()) {
            all.add(new OptionalListeners(
                    defaults.stream()
                            .distinct()
                            .sorted(Comparator.comparing(address -> address.has(MultiaddrProtocol.QUIC_V1)))
                            .toList(),
                    world::inform));
        }
        all.addAll(added);
        return all;
    }
}

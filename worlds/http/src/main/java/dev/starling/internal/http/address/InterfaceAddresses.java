package dev.starling.internal.http.address;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The addresses of this machine's interfaces. */
public final class InterfaceAddresses {
    /** An address for documentation (RFC 3849), which takes the default route. */
    private static final String ANY_PUBLIC_IPV6 = "[2001:db8::1]:9";

    /** The last listing. A new one needs a file descriptor, and the lack of one does not mean that the addresses have gone. */
    private static volatile List<NetworkInterface> listed = List.of();

    private InterfaceAddresses() {}

    /**
     * Returns this machine's addresses, without link-local ones and with loopback last. Of several IPv6 addresses, the one that the
     * kernel sends from comes first, because a firewall opens only for that one when a hole is punched.
     */
    public static List<IpAddress> own() {
        List<IpAddress> all = interfaces()
                .flatMap(NetworkInterface::inetAddresses)
                .filter(address -> !address.isLinkLocalAddress())
                .map(address -> IpAddress.of(address.getAddress()))
                .toList();
        boolean several =
                all.stream().filter(ip -> !ip.v4() && !ip.isLoopback()).count() > 1;
        Optional<IpAddress> source = several ? ipv6Source() : Optional.empty();
        return all.stream()
                .sorted(Comparator.comparing(IpAddress::isLoopback)
                        .thenComparing(ip -> !ip.v4())
                        .thenComparing(ip -> !source.equals(Optional.of(ip)))
                        .thenComparing(ip -> ip))
                .toList();
    }

    private static Optional<IpAddress> ipv6Source() {
        return sourceFor(SocketAddresses.of(Endpoint.parse(ANY_PUBLIC_IPV6))).map(ip -> IpAddress.of(ip.getAddress()));
    }

    /** Returns the source address that the routing table selects for a destination, or empty if there is no route. */
    public static Optional<InetAddress> sourceFor(InetSocketAddress to) {
        try (DatagramChannel probe = DatagramChannel.open()) {
            // Connecting a UDP socket only looks up the route and sends nothing.
            probe.connect(to);
            return Optional.of(((InetSocketAddress) probe.getLocalAddress()).getAddress());
        } catch (IOException | UnsupportedAddressTypeException noRoute) {
            return Optional.empty();
        }
    }

    private static Stream<NetworkInterface> interfaces() {
        try {
            List<NetworkInterface> current =
                    NetworkInterface.networkInterfaces().toList();
            listed = current;
            return current.stream();
        } catch (SocketException descriptorShortage) {
            return listed.stream();
        }
    }
}

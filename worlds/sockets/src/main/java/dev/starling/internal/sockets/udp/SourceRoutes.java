package dev.starling.internal.sockets.udp;

import dev.starling.internal.http.address.InterfaceAddresses;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Optional;
import java.util.function.Function;

/**
 * Looks up the source address that the kernel's routing table selects for a destination.
 *
 * @param source returns the selected address, or empty if there is no route
 * @param device returns the name of the interface that has an address
 */
public record SourceRoutes(
        Function<InetSocketAddress, Optional<InetAddress>> source, Function<InetAddress, Optional<String>> device) {
    public static final SourceRoutes OF_THIS_MACHINE =
            new SourceRoutes(InterfaceAddresses::sourceFor, SourceRoutes::nameOf);

    /**
     * Tests whether a socket bound to a local address can reach a destination. The address of a tunnel or a container
     * bridge usually cannot.
     */
    public boolean canReach(InetAddress own, InetSocketAddress to) {
        if (own.isLoopbackAddress() || to.getAddress().isLoopbackAddress()) {
            return own.isLoopbackAddress() == to.getAddress().isLoopbackAddress();
        }
        return source.apply(to)
                .map(chosen -> chosen.equals(own)
                        || (chosen.isLinkLocalAddress() == own.isLinkLocalAddress()
                                && device.apply(chosen).equals(device.apply(own))))
                .orElse(true);
    }

    private static Optional<String> nameOf(InetAddress own) {
        try {
            return Optional.ofNullable(NetworkInterface.getByInetAddress(own)).map(NetworkInterface::getName);
        } catch (SocketException unknown) {
            return Optional.empty();
        }
    }
}

package dev.starling.net.quic;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.channels.DatagramChannel;
import java.util.Optional;
import java.util.function.Function;

/**
 * By which of its addresses a machine sends to somewhere.
 *
 * @param source what the kernel would choose; empty where there is no way
 * @param device the name of the interface that has an address
 */
record Exits(
        Function<InetSocketAddress, Optional<InetAddress>> source, Function<InetAddress, Optional<String>> device) {
    static final Exits OF_THIS_MACHINE = new Exits(Exits::chosen, Exits::nameOf);

    /** Whether a socket at one address gets there and is answered: that of a tunnel or of a bridge for containers leads nowhere else. */
    boolean leadsFrom(InetAddress own, InetSocketAddress to) {
        if (own.isLoopbackAddress() || to.getAddress().isLoopbackAddress()) {
            return own.isLoopbackAddress() == to.getAddress().isLoopbackAddress();
        }
        return source.apply(to)
                .map(chosen -> chosen.equals(own)
                        || (chosen.isLinkLocalAddress() == own.isLinkLocalAddress()
                                && device.apply(chosen).equals(device.apply(own))))
                .orElse(true);
    }

    private static Optional<InetAddress> chosen(InetSocketAddress to) {
        try (DatagramChannel probe = DatagramChannel.open()) {
            // Sends nothing: the kernel only looks up the way.
            probe.connect(to);
            return Optional.of(((InetSocketAddress) probe.getLocalAddress()).getAddress());
        } catch (IOException noWay) {
            return Optional.empty();
        }
    }

    private static Optional<String> nameOf(InetAddress own) {
        try {
            return Optional.ofNullable(NetworkInterface.getByInetAddress(own)).map(NetworkInterface::getName);
        } catch (SocketException unknown) {
            return Optional.empty();
        }
    }
}

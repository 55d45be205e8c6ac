package dev.starling.internal.sockets.discovery;

import dev.starling.internal.sockets.udp.LocalNetworks;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Set;
import java.util.TreeSet;

/**
 * The interfaces and the port on which multicast DNS runs.
 *
 * @param interfaces names such as {@code eth0}, or empty for all interfaces that are up, support multicast and are not
 *     point-to-point
 * @param ipv4 whether to join 224.0.0.251
 * @param ipv6 whether to join ff02::fb
 * @param port 5353, or another port in tests
 * @param scanNs the interval for checking the interfaces
 */
public record MdnsOptions(Set<String> interfaces, boolean ipv4, boolean ipv6, int port, long scanNs) {
    /** The standard port of multicast DNS. */
    public static final int PORT = 5353;

    /** The default options: all interfaces except loopback, with both address families. */
    public static final MdnsOptions DEFAULT = new MdnsOptions(Set.of(), true, true, PORT, 10_000_000_000L);

    public MdnsOptions {
        interfaces = Set.copyOf(interfaces);
        if (port < 1 || port > 65535) {
            throw new IllegalArgumentException("a port must be between 1 and 65535, not " + port);
        }
    }

    /** Returns a copy that uses only these interfaces, which may include loopback. */
    public MdnsOptions interfaces(Set<String> names) {
        return new MdnsOptions(names, ipv4, ipv6, port, scanNs);
    }

    /**
     * Returns a copy that uses only loopback, so that nothing leaves this machine.
     *
     * @throws IllegalStateException if the machine has no loopback interface
     */
    public MdnsOptions loopback() {
        try {
            Set<String> names = new TreeSet<>();
            NetworkInterface.networkInterfaces()
                    .filter(MdnsOptions::isLoopback)
                    .forEach(one -> names.add(one.getName()));
            if (names.isEmpty()) {
                throw new IllegalStateException("this machine has no loopback interface");
            }
            // Few systems have a route for IPv6 multicast on loopback.
            return new MdnsOptions(names, true, false, port, scanNs);
        } catch (SocketException e) {
            throw new IllegalStateException("cannot list the network interfaces: " + e.getMessage(), e);
        }
    }

    /** Returns a copy with another port, which separates tests from other programs on this machine. */
    public MdnsOptions port(int value) {
        return new MdnsOptions(interfaces, ipv4, ipv6, value, scanNs);
    }

    boolean permits(NetworkInterface one) throws SocketException {
        return interfaces.isEmpty() ? LocalNetworks.isShared(one) : one.isUp() && interfaces.contains(one.getName());
    }

    private static boolean isLoopback(NetworkInterface one) {
        try {
            return one.isLoopback();
        } catch (SocketException goneMeanwhile) {
            return false;
        }
    }
}

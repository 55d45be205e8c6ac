package dev.starling.internal.http.address;

import dev.starling.core.IpAddress;
import dev.starling.internal.core.hostname.HostNames;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Queries the operating system for the addresses of names and of this machine. This class is thread-safe. */
public final class HostAddresses {
    private static final int DISCARD_PORT = 9;

    private HostAddresses() {}

    /**
     * Resolves a name with the system's resolver. It blocks without a timeout.
     *
     * @param host a host name
     * @return an address to which this machine has a route if there is one, IPv4 before IPv6, and empty if the name has none
     */
    public static Optional<IpAddress> lookUp(String host) {
        return of(host).stream()
                .min(Comparator.comparing((IpAddress address) -> !hasRoute(address))
                        .thenComparing(address -> !address.v4()));
    }

    private static boolean hasRoute(IpAddress address) {
        return InterfaceAddresses.sourceFor(SocketAddresses.of(address, "", DISCARD_PORT))
                .isPresent();
    }

    private static List<IpAddress> of(String host) {
        try {
            return Arrays.stream(InetAddress.getAllByName(HostNames.parse(host)))
                    .map(address -> IpAddress.of(address.getAddress()))
                    .distinct()
                    .toList();
        } catch (UnknownHostException | IllegalArgumentException e) {
            return List.of();
        }
    }

    /**
     * Returns this machine's host name without its domain, or an empty string if it has only a generic one. Outside
     * Linux, it may block on the resolver.
     */
    public static String localHostName() {
        String name;
        try {
            // The resolver can take seconds for the machine's own name.
            name = Files.readString(Path.of("/proc/sys/kernel/hostname"));
        } catch (IOException elsewhere) {
            try {
                name = InetAddress.getLocalHost().getHostName();
            } catch (UnknownHostException nameless) {
                name = "";
            }
        }
        String first = name.strip().split("\\.", 2)[0];
        return first.equals("localhost") || first.chars().allMatch(Character::isDigit) ? "" : first;
    }

    /**
     * Returns this machine's addresses except link-local ones. The most widely reachable come first, and loopback comes
     * last.
     */
    public static List<IpAddress> localAddresses() {
        return InterfaceAddresses.own();
    }
}

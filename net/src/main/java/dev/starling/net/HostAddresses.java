package dev.starling.net;

import dev.starling.core.IpAddress;
import dev.starling.net.tcp.InterfaceAddresses;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** What the operating system knows about addresses: of names, and of this machine. */
public final class HostAddresses {
    private HostAddresses() {}

    /**
     * Asks the system's resolver; blocks as long as that takes.
     *
     * @param host a name
     * @return an IPv4 address if the name has one, otherwise an IPv6 address; empty where it has none
     */
    public static Optional<IpAddress> lookUp(String host) {
        return of(host).stream().min(Comparator.comparing(address -> !address.v4()));
    }

    private static List<IpAddress> of(String host) {
        try {
            return Arrays.stream(InetAddress.getAllByName(host))
                    .map(address -> IpAddress.of(address.getAddress()))
                    .distinct()
                    .toList();
        } catch (UnknownHostException e) {
            return List.of();
        }
    }

    /** What this machine is called, without its domain; empty where it has no name of its own. */
    public static String ownName() {
        String name;
        try {
            // The resolver may take seconds over the machine's own name.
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

    /** This machine's addresses without link-local ones, those that others can reach first, loopback last. */
    public static List<IpAddress> own() {
        return InterfaceAddresses.own();
    }
}

package dev.starling.cli.seed;

import dev.starling.cli.address.UdpAddress;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandEnvironment;
import dev.starling.core.Endpoint;
import dev.starling.internal.core.util.Ports;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The options of a seed's STUN server, which listens on two consecutive ports of one or two addresses. */
public final class StunOptions {
    public static final int PORT = 3478;

    @Option(
            names = "--stun",
            order = 20,
            description =
                    "Also run a STUN server, for 'starling netcheck' and others, on ports 3478 and 3479 of the seed's address.")
    private boolean wanted;

    @Option(
            names = "--stun-listen",
            paramLabel = "ADDR",
            order = 21,
            converter = UdpAddress.Converter.class,
            description =
                    "Run the STUN server at this IP:PORT and at PORT + 1. Give it twice, with two local IP addresses and the"
                            + " same port, so that clients can also test their NAT's filtering.")
    private List<UdpAddress> listen = new ArrayList<>();

    StunOptions() {}

    /**
     * Returns the first endpoint on each of the server's addresses, or an empty list if STUN is disabled.
     *
     * @param also whether another service needs them
     */
    List<Endpoint> sockets(CliCommand command, Endpoint seed, boolean also) {
        CommandEnvironment worlds = command.shell().worlds();
        if (!wanted && !also && listen.isEmpty()) {
            return List.of();
        }
        List<Endpoint> all = listen.isEmpty()
                ? List.of(new Endpoint(seed.ip(), PORT))
                : listen.stream().map(address -> address.endpoint(worlds)).toList();
        Endpoint first = all.getFirst();
        if (first.port() == Ports.MAX) {
            throw command.usage(
                    "--stun-listen also needs the next port, so its port cannot be 65535; choose a lower one, such as "
                            + PORT);
        }
        if (all.size() > 2 || (all.size() == 2 && !isValidPair(first, all.getLast()))) {
            throw command.usage(
                    "--stun-listen must be given once, or twice with two addresses of one family and the same port,"
                            + " such as 192.0.2.1:3478 and 192.0.2.2:3478, but it was given as " + all);
        }
        if (first.port() != 0
                && all.stream()
                        .anyMatch(each -> each.equals(seed) || new Endpoint(each.ip(), each.port() + 1).equals(seed))) {
            throw command.usage("the seed's port " + seed.port()
                    + " is one of the two ports that its STUN server needs; choose another port with"
                    + " --listen, or move the STUN server with --stun-listen");
        }
        return all;
    }

    private static boolean isValidPair(Endpoint one, Endpoint other) {
        return one.port() == other.port()
                && one.port() != 0
                && one.ip().v4() == other.ip().v4()
                && !one.ip().equals(other.ip())
                && !one.ip().isWildcard()
                && !other.ip().isWildcard();
    }
}

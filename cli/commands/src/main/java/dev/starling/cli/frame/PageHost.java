package dev.starling.cli.frame;

import dev.starling.core.IpAddress;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;

/** Finds the addresses at which browsers can open a page that this machine serves. */
public final class PageHost {
    /** The wildcard address. */
    public static final String EVERYWHERE = "0.0.0.0";

    private PageHost() {}

    /** Returns the hosts to put in URLs for a listen address, the most likely one first. */
    public static List<String> reachedAt(CommandEnvironment worlds, String host) {
        if (!host.equals(EVERYWHERE)) {
            return List.of(host.contains(":") ? "[" + host + "]" : host);
        }
        List<String> own = worlds.ownAddresses().stream()
                .filter(address -> address.v4() && !address.isLoopback())
                .map(IpAddress::toString)
                .sorted(Comparator.comparing((String address) -> !address.startsWith("192.168."))
                        .thenComparing(address -> !IpAddress.parse(address).isPrivate()))
                .toList();
        return own.isEmpty() ? List.of("127.0.0.1") : own;
    }

    /** Returns the error for a page whose address cannot be bound. */
    public static CommandFailed cannotListen(String host, int port, IOException cause) {
        return new CommandFailed("cannot listen on " + host + ", port " + port + ": " + cause.getMessage()
                + "; choose another with --port, or --port 0 for any free port");
    }
}

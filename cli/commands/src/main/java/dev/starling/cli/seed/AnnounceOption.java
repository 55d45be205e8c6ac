package dev.starling.cli.seed;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.core.IpAddress;
import dev.starling.internal.core.hostname.HostNames;
import dev.starling.internal.core.text.Texts;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The public address of a seed that does not have it on an interface, such as a cloud machine behind a 1:1 NAT. */
final class AnnounceOption {
    @Option(
            names = "--announce",
            paramLabel = "HOST",
            order = 11,
            description =
                    "Public IP address or DNS name to advertise to peers. Use it if that address is not on a local interface but is forwarded to the same ports, as on many cloud servers.")
    private @Nullable String host;

    AnnounceOption() {}

    /** The announced address. A name is resolved once, because TURN and the Stream Relay Protocol carry only IP addresses. */
    Optional<IpAddress> address(CliCommand command) {
        if (host == null) {
            return Optional.empty();
        }
        String text = parse(command, host);
        if (!HostNames.isAddress(text)) {
            return Optional.of(command.shell()
                    .worlds()
                    .lookUp(text)
                    .orElseThrow(() -> new CommandFailed("--announce: cannot resolve the name \"" + text
                            + "\"; check its spelling and the network, or give an IP address")));
        }
        IpAddress ip = IpAddress.parse(text);
        if (ip.isWildcard() || ip.isMulticastOrReserved()) {
            throw command.usage(
                    "--announce cannot advertise \"" + host + "\", which is a wildcard, multicast or reserved address;"
                            + " give the public address that others use");
        }
        return Optional.of(ip);
    }

    private static String parse(CliCommand command, String given) {
        String text = Texts.pasted(given).replaceFirst("^\\[(.*)]$", "$1");
        try {
            return HostNames.isAddress(text) ? IpAddress.parse(text).toString() : HostNames.parseName(text);
        } catch (IllegalArgumentException e) {
            throw command.usage("--announce takes an IP address or a name without a port, such as 192.0.2.7, not \""
                    + given + "\" (" + e.getMessage() + ")");
        }
    }

    /** Validates the value without resolving a name. */
    void check(CliCommand command) {
        if (host != null && HostNames.isAddress(parse(command, host))) {
            address(command);
        }
    }
}

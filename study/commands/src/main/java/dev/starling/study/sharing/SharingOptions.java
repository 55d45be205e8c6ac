package dev.starling.study.sharing;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.profile.OptionTraits;
import dev.starling.cli.transfer.Destination;
import dev.starling.cli.transfer.WalkOptions;
import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.core.hostname.HostAndPort;
import dev.starling.internal.core.hostname.HostNames;
import dev.starling.internal.core.text.Texts;
import dev.starling.internal.host.problems.Subcode;
import dev.starling.peer.PeerException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that {@code gnutella} and {@code napster} share. */
final class SharingOptions {
    @Option(
            names = {"-o", "--output"},
            paramLabel = "PATH",
            order = 10,
            description = "Folder or file name for downloads. Default: the current folder.")
    private @Nullable String output;

    @Option(
            names = "--search",
            paramLabel = "WORDS",
            order = 11,
            description = "Search for file names with words that begin with these, print the results, and exit.")
    @Nullable
    String search;

    @Option(names = "--get", order = 12, description = "With --search, download the first file that is found.")
    boolean get;

    @Option(
            names = "--firewalled",
            order = 13,
            description =
                    "Announce that this peer accepts no inbound connections, so that downloaders ask it to connect to them without trying first.")
    boolean firewalled;

    @Option(
            names = "--private",
            order = 14,
            description =
                    "Also connect to private addresses that may have come from the internet. Use it only if you trust all peers.")
    boolean nearby;

    @OptionTraits({})
    @Option(names = "--bypass-proxy", order = 15, description = "Contact peers directly although a SOCKS proxy is set.")
    boolean bypassProxy;

    @Mixin
    final WalkOptions walk = new WalkOptions();

    /** The validated value of {@code --output}. */
    Destination destination = new Destination(Path.of(""), true);

    SharingOptions() {}

    void check(CliCommand command) {
        checkSearch(command);
        if (get && search == null) {
            throw command.usage("--get requires --search; add --search WORDS to say which file to download");
        }
        destination = Destination.of(command.shell(), output, command::usage);
    }

    /** Parses the listen address. */
    static Multiaddr listen(CliCommand command, String text) {
        return Multiaddr.of(endpoint(command, "--listen", text), "tcp");
    }

    private static Endpoint endpoint(CliCommand command, String option, String text) {
        try {
            Endpoint found = Endpoint.parse(text);
            if (found.ip().v4()) {
                return found;
            }
        } catch (IllegalArgumentException e) {
            throw command.usage(option + " must be ADDRESS:PORT, such as 0.0.0.0:6346, not \"" + text + "\"");
        }
        throw command.usage(
                option + " must be an IPv4 address, because these protocols support no others, not " + text);
    }

    /** Parses and resolves a remote address. */
    static Endpoint remoteEndpoint(CliCommand command, Shell shell, String option, String pasted) {
        String text = Texts.pasted(pasted);
        HostAndPort server;
        try {
            server = HostAndPort.parse(text);
        } catch (IllegalArgumentException e) {
            throw command.usage(option + ": " + e.getMessage());
        }
        if (HostNames.isAddress(server.host())) {
            return endpoint(command, option, text);
        }
        return shell.worlds()
                .lookUp(server.host())
                .filter(ip -> ip.v4())
                .map(ip -> new Endpoint(ip, server.port()))
                .orElseThrow(
                        () -> new CommandFailed(
                                option + ": " + server.host()
                                        + " cannot be resolved to an IPv4 address; check its spelling and the network, or give an IP address"));
    }

    void checkSearch(CliCommand command) {
        if (search != null && search.isBlank()) {
            throw command.usage("--search is empty; specify one or more words of a file name");
        }
    }

    /** Converts a failure of the library, and adds the option that its remedy needs. */
    static CommandFailed failure(PeerException cause) {
        return new CommandFailed(cause.getMessage() + (Subcode.PROXY_BYPASSED.is(cause) ? " with --bypass-proxy" : ""));
    }
}

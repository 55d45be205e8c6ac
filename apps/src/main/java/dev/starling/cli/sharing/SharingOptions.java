package dev.starling.cli.sharing;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.send.Destination;
import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** What both networks are told. */
final class SharingOptions {
    @Option(
            names = {"-o", "--output"},
            paramLabel = "PATH",
            order = 10,
            description = "The folder for what is fetched, or its name. Default: here.")
    private @Nullable String output;

    @Option(names = "--search", paramLabel = "WORDS", order = 11, description = "Search, print what is found, and end.")
    @Nullable
    String search;

    @Option(names = "--get", order = 12, description = "With --search: fetch the first file that is found.")
    boolean get;

    @Option(
            names = "--firewalled",
            order = 13,
            description = "Say that nobody can connect to this machine: it connects to those who want its files.")
    boolean firewalled;

    @Option(
            names = "--private",
            order = 14,
            description = "Connect to any private address that others name; for a network of your own.")
    boolean nearby;

    /** What {@code --output} comes to, once it is checked. */
    Destination destination = new Destination(Path.of(""), true);

    SharingOptions() {}

    void check(CliCommand command) {
        if (search != null && search.isBlank()) {
            throw command.usage("--search takes words of a file's name");
        }
        if (get && search == null) {
            throw command.usage("--get fetches what --search finds: say that, too");
        }
        destination = Destination.of(command.shell(), output, command::usage);
    }

    /** Where to listen. */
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
            throw command.usage(option + " is ADDRESS:PORT, such as 0.0.0.0:6346, not \"" + text + "\"");
        }
        throw command.usage(option + " is an IPv4 address, the only ones that these protocols know, not " + text);
    }

    /** Somebody else, by address or name. */
    static Endpoint other(CliCommand command, Shell shell, String option, String text) {
        int colon = text.lastIndexOf(':');
        if (colon < 1 || !text.substring(colon + 1).matches("[0-9]{1,5}")) {
            throw command.usage(option + " is HOST:PORT, not \"" + text + "\"");
        }
        if (text.substring(0, colon).matches("[0-9.]+") || text.startsWith("[")) {
            return endpoint(command, option, text);
        }
        int port = Integer.parseInt(text.substring(colon + 1));
        return shell.worlds()
                .lookUp(text.substring(0, colon))
                .filter(ip -> ip.v4() && port <= 65_535)
                .map(ip -> new Endpoint(ip, port))
                .orElseThrow(() -> new CommandFailed(
                        option + ": " + text.substring(0, colon) + " has no IPv4 address that can be found"));
    }
}

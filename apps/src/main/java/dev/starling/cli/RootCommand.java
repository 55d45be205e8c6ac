package dev.starling.cli;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Shell;
import picocli.CommandLine.Command;

/** {@code starling} without a command. */
@Command(
        header = "Peer-to-peer networking for the JVM, and the testbed that proves it.",
        synopsisSubcommandLabel = "COMMAND",
        description = {
            "'starling COMMAND --help' shows a command's options and examples.",
            "",
            "To be reachable, run 'up'; 'service' starts it at each login. 'expose' adds one tunnel while it runs, and 'host' is for testing libp2p.",
            "",
            "Addresses are multiaddrs such as /ip4/192.0.2.7/udp/9001, or HOST:PORT.",
            "Environment: JAVA_HOME (a JDK 25 or newer), NO_COLOR, STARLING_HOME, STARLING_CONFIG, STARLING_SECRET, STARLING_DEBUG (stack traces),"
                    + " STARLING_NO_BUILD, STARLING_RECORD, STARLING_JAVA_OPTS."
        },
        footer = {
            "  starling send holiday/                         send a folder; prints a code",
            "  starling get 7-crossover-clockwork             receive it with that code",
            "  starling chat kitchen --mdns                   chat on the local network",
            "  starling init                                  create your identity, before 'pair' and 'up'",
            "  starling expose 22 --name ssh --allow laptop   let a paired machine reach a port"
        })
final class RootCommand extends CliCommand {
    RootCommand(Shell shell) {
        super(shell);
    }

    @Override
    public int run(Console console) {
        throw usage("missing command: start with init, pair, up and status, or with send, get or chat.");
    }
}

package dev.starling.cli.transfer;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.OpenDefault;
import dev.starling.cli.frame.Prompts;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.session.BootstrapOption;
import dev.starling.cli.session.HostSettings;
import dev.starling.internal.core.hostname.HostAndPort;
import dev.starling.internal.core.text.Texts;
import dev.starling.internal.host.listen.DualStack;
import dev.starling.internal.host.spi.PeerSettings;
import dev.starling.internal.transfer.wormhole.MailboxUrl;
import dev.starling.peer.PeerOptions;
import dev.starling.transfer.TransferOptions;
import dev.starling.transfer.TransitAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The options for the mailbox server and the data path of a transfer. They have magic-wormhole's names where the
 * meaning is the same.
 */
final class TransferServerOptions {
    /** The options that concern only a transfer by code. */
    static final List<String> FOR_CODES = List.of("--relay-url", "--transit-helper", "--no-listen", "--verify");

    private static final String SERVER_VARIABLE = "WORMHOLE_RELAY_URL";
    private static final String RELAY_VARIABLE = "WORMHOLE_TRANSIT_HELPER";

    @Option(
            names = "--relay-url",
            paramLabel = "URL",
            order = 10,
            description = "Server through which sender and receiver find each other (a magic-wormhole mailbox server),"
                    + " as ws://HOST:PORT/v1; both must use the same one. Default: the environment variable "
                    + SERVER_VARIABLE + ", the server of your seed, or magic-wormhole's public server.")
    private @Nullable String server;

    @Option(
            names = "--transit-helper",
            paramLabel = "tcp:HOST:PORT",
            order = 11,
            description =
                    "Relay that carries the data if no direct connection is possible, or \"none\". Default: the environment variable "
                            + RELAY_VARIABLE + ", the relay of your seed, or magic-wormhole's public relay.")
    private @Nullable String relay;

    @Mixin
    private final BootstrapOption bootstrap = new BootstrapOption(
            12,
            "Address of a libp2p relay that helps the two sides to connect through NATs; may be repeated. A server that runs 'starling seed --all' also replaces the public servers.");

    @Option(
            names = "--no-listen",
            order = 13,
            description = "Do not accept inbound connections; only dial the other side or a relay.")
    private boolean noListen;

    @Option(
            names = "--verify",
            order = 14,
            description =
                    "Show a verification string to compare with the other side, and ask for confirmation before the transfer.")
    private boolean verify;

    @Option(names = "--hide-progress", order = 15, description = "Do not show the progress line.")
    private boolean quiet;

    TransferServerOptions() {}

    boolean quiet() {
        return quiet;
    }

    private String url(Shell shell) {
        return Texts.pasted(server == null ? shell.variable(SERVER_VARIABLE) : server);
    }

    /** Returns the commands with which a receiver uses the same servers. */
    ReceiverCommands receiverCommands(CliCommand command, URI used) {
        return new ReceiverCommands(
                mailboxServer(command)
                        .or(() -> Optional.of(used).filter(url -> !url.equals(TransferOptions.PUBLIC_SERVER))),
                transitRelay(command),
                bootstrap.addresses());
    }

    private Optional<URI> mailboxServer(CliCommand command) {
        String url = url(command.shell());
        return url.isEmpty() ? Optional.empty() : Optional.of(server(url, command));
    }

    private String helper(CliCommand command) {
        return Texts.pasted(relay == null ? command.shell().variable(RELAY_VARIABLE) : relay);
    }

    private Optional<TransitAddress> transitRelay(CliCommand command) {
        String helper = helper(command);
        return switch (helper) {
            case "" -> Optional.of(TransferOptions.PUBLIC_RELAY);
            case "none" -> Optional.empty();
            default -> Optional.of(place(helper, command));
        };
    }

    /** Configures the underlying host. */
    void applyToHost(PeerOptions options, CliCommand command, Console console) {
        if (!noListen) {
            PeerSettings.of(options).listenOnTcp(DualStack.ALL_INTERFACES);
        }
        if (!bootstrap.addresses().isEmpty()) {
            HostSettings.listenOnQuic(options, console);
        }
        bootstrap.addresses().forEach(address -> options.bootstrap(address.toString()));
        if (bootstrap.addresses().isEmpty()) {
            command.configuration().ownRelay().ifPresent(address -> options.bootstrap(address.toString()));
        }
    }

    /** Validates the server addresses. */
    void check(CliCommand command) {
        set(new TransferOptions(), command);
    }

    private void set(TransferOptions options, CliCommand command) {
        // The command leaves out the public network's name, but the nodes that a user lists beside it are no seeds.
        boolean inPublicNetwork = command.configuration().usesPublicNetwork();
        mailboxServer(command)
                .or(() -> Optional.of(TransferOptions.PUBLIC_SERVER).filter(_ -> inPublicNetwork))
                .ifPresent(options::server);
        if (inPublicNetwork || !helper(command).isEmpty()) {
            options.relay(transitRelay(command));
        }
    }

    void apply(TransferOptions options, CliCommand command, HostSettings settings, Console console) {
        Shell shell = command.shell();
        set(options, command);
        if (url(shell).isEmpty() && bootstrap.addresses().isEmpty()) {
            OpenDefault.checkPublicMailbox(command).ifPresent(console::note);
        }
        // By default, each of the public server's two addresses gets the usual time.
        Duration timeout = settings.explicitTimeout()
                .orElse(settings.timeout().multipliedBy(url(shell).isEmpty() ? 2 : 1));
        if (timeout.isPositive()) {
            options.connectTimeout(timeout);
        }
        options.acceptDirectConnections(!noListen).onStatus(console::note);
        if (verify) {
            options.verificationPrompt(verifier ->
                    Prompts.confirm(shell, "verifier: " + verifier + "\nDoes the other side show the same?", false));
        }
    }

    private static URI server(String url, CliCommand command) {
        return MailboxUrl.parse(url)
                .orElseThrow(() -> command.usage("\"" + url
                        + "\" is not a valid mailbox server; expected e.g. ws://192.0.2.7:4000/v1 in --relay-url or "
                        + SERVER_VARIABLE));
    }

    private static TransitAddress place(String helper, CliCommand command) {
        String reason = "";
        if (helper.startsWith("tcp:")) {
            try {
                // The port is never left out here, so an IPv6 address needs no brackets.
                HostAndPort relay =
                        HostAndPort.parse(helper.substring(4).replaceFirst("^([^\\[]*:.*)(:[^:]*)$", "[$1]$2"));
                return new TransitAddress(relay.host(), relay.port());
            } catch (IllegalArgumentException e) {
                reason = " (" + e.getMessage() + ")";
            }
        }
        throw command.usage("\"" + helper + "\" is not a valid transit relay" + reason
                + "; expected e.g. tcp:192.0.2.7:4001 in --transit-helper or "
                + RELAY_VARIABLE);
    }
}

package dev.starling.cli.identity;

import static java.util.stream.Collectors.joining;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.OpenDefault;
import dev.starling.cli.frame.Prompts;
import dev.starling.cli.profile.OptionTraits;
import dev.starling.cli.session.BootstrapOption;
import dev.starling.cli.session.HostSession;
import dev.starling.cli.session.HostSettings;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.bootstrap.BootstrapFallback;
import dev.starling.internal.transfer.wormhole.MailboxUrl;
import dev.starling.node.network.LocalMailbox;
import dev.starling.node.profile.IdentityUse;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.World;
import dev.starling.transfer.Code;
import dev.starling.transfer.TransferOptions;
import dev.starling.transfer.Transfers;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options and the session with which two machines meet by a one-time code. */
final class CodeOptions {
    static final List<String> FROM_STDIN = List.of("-");

    private static final Duration MAILBOX_TIMEOUT = Duration.ofSeconds(20);

    /** After this time, the local network is tried. */
    private static final Duration DEFAULT_SERVER_TIMEOUT = Duration.ofSeconds(10);

    /** An exchange that blocks until both sides have finished. */
    interface Exchange<T> {
        T run(Transfers transfers, Consumer<Code> named, Consumer<TransferOptions> options);
    }

    @Option(
            names = "--relay-url",
            paramLabel = "URL",
            order = 10,
            description =
                    "Server through which the two machines find each other (a magic-wormhole mailbox server), as ws://HOST:PORT/v1. Default: that of your seed, or magic-wormhole's public server.")
    private @Nullable String server;

    @OptionTraits({})
    @Option(
            names = "--lan",
            order = 9,
            description = "Meet in the local network, without any server. Give it on both machines.")
    private boolean lan;

    @Mixin
    private final BootstrapOption bootstrap = new BootstrapOption(
            11,
            "Address of a server ('starling seed' or a DHT node) through which the other machine can later find this one; may be repeated. Default: the server that 'starling init' configured.");

    List<Multiaddr> bootstrap() {
        return bootstrap.addresses();
    }

    /** Returns the mailbox server, or throws a usage error. */
    Optional<URI> mailbox(CliCommand command) {
        return Optional.ofNullable(server)
                .map(url -> MailboxUrl.parse(url)
                        .orElseThrow(() -> command.usage("\"" + url
                                + "\" is not a valid mailbox server; expected e.g. ws://192.0.2.7:4000/v1")));
    }

    /** Parses the arguments. For {@code -}, it reads the code from stdin, so that other users cannot see it in the process list. */
    static Optional<Code> parse(List<String> code, CliCommand command) {
        if (code.isEmpty()) {
            return Optional.empty();
        }
        String text = code.equals(FROM_STDIN)
                ? Prompts.ask(command.shell(), "code:")
                        .filter(line -> !line.isBlank())
                        .orElseThrow(
                                () -> command.usage("missing argument CODE: enter the code that the other machine has"
                                        + " printed, on stdin or as the argument"))
                : String.join(" ", code);
        Code typed;
        try {
            typed = Code.parseUserInput(text);
        } catch (IllegalArgumentException e) {
            throw command.usage(String.valueOf(e.getMessage()));
        }
        typed.suggestion().ifPresent(meant -> {
            throw command.usage("\"" + typed + "\" looks mistyped, and each code allows only one attempt; did you mean "
                    + meant + "?");
        });
        return Optional.of(typed);
    }

    /**
     * Runs an exchange. Without a given code, it prints a new one.
     *
     * @param instruction what to run on the other machine
     * @param alternative further advice for an unreachable server
     */
    <T> T meet(
            CliCommand command,
            Console console,
            Optional<Code> given,
            String instruction,
            String alternative,
            Exchange<T> exchange) {
        Optional<URI> mailbox = mailbox(command);
        List<Multiaddr> seeds = lan ? List.of() : seeds(mailbox, given.isPresent());
        List<Multiaddr> asked = seeds.isEmpty() && !lan
                ? command.configuration().ownRelay().stream().toList()
                : seeds;
        AtomicBoolean begun = new AtomicBoolean();
        BiConsumer<String, Code> show = (option, code) -> {
            begun.set(true);
            console.result(
                    () -> new CodeEvent(code.text()),
                    () -> "code: " + console.paint().strong(code.text()) + "\non the other machine, enter it after you "
                            + instruction + option);
        };
        try (HostSession session =
                HostSession.open(command.shell(), console, new HostSettings().as(IdentityUse.NONE), reaching(asked))) {
            Transfers transfers = Transfers.on(session.peer());
            return session.await("the other side", () -> {
                if (!lan) {
                    try {
                        String option = mailbox.map(url -> " --relay-url " + url)
                                .orElseGet(() -> seeds.stream()
                                        .map(seed -> " --bootstrap " + seed)
                                        .collect(joining()));
                        return exchange.run(transfers, code -> show.accept(option, code), options -> {
                            apply(options, given, console);
                            mailbox.ifPresent(url -> options.server(url).fallbackSeeds(seeds));
                            options.connectTimeout(mailbox.isEmpty() ? DEFAULT_SERVER_TIMEOUT : MAILBOX_TIMEOUT);
                        });
                    } catch (PeerException e) {
                        // A server that the user has named is not replaced.
                        if (e.code() != PeerException.Code.UNREACHABLE || begun.get() || mailbox.isPresent()) {
                            throw e;
                        }
                        console.note(e.getMessage() + ". Continuing only in the local network, as with --lan");
                    }
                }
                return meetNearby(session.world(), console, given, code -> show.accept(" --lan", code), exchange);
            });
        } catch (PeerException e) {
            throw new CommandFailed(e.getMessage()
                    + (e.code() == PeerException.Code.UNREACHABLE
                            ? "; name another mailbox server with --relay-url" + alternative
                                    + (mailbox.isPresent() && !lan
                                            ? ". In one local network, --lan needs no server"
                                            : "")
                            : ""));
        }
    }

    private static <T> T meetNearby(
            World world, Console console, Optional<Code> given, Consumer<Code> named, Exchange<T> exchange) {
        if (given.isEmpty()) {
            return LocalMailbox.offer(world, named, (transfers, server) -> exchange.run(transfers, _ -> {}, server));
        }
        return LocalMailbox.join(
                world,
                given.get(),
                (transfers, server) ->
                        exchange.run(transfers, _ -> {}, server.andThen(options -> options.onStatus(console::note))));
    }

    /** The side that prints the code stays with a mailbox server that is not at a seed, because the other side may not know the seeds. */
    private List<Multiaddr> seeds(Optional<URI> mailbox, boolean hasCode) {
        List<Multiaddr> seeds = bootstrap.addresses().stream()
                .filter(seed -> !BootstrapFallback.isPublic(seed))
                .toList();
        // The nodes that a user lists beside the public network's name are no seeds.
        if (mailbox.isEmpty() && seeds.size() < bootstrap.addresses().size()) {
            return List.of();
        }
        boolean atSeed = mailbox.map(MailboxUrl::host)
                .map(host -> seeds.stream()
                        .anyMatch(seed -> SeedSettings.hostOf(seed).equalsIgnoreCase(host)))
                .orElse(true);
        return hasCode || atSeed ? seeds : List.of();
    }

    /** Returns the options of a peer that only asks seeds. They are its bootstrap peers, so that the user's proxy applies to them. */
    static Consumer<PeerOptions> reaching(List<Multiaddr> seeds) {
        return options -> seeds.forEach(seed -> options.outboundOnly(true).bootstrap(seed.toString()));
    }

    void warnIfPublic(CliCommand command, Console console) {
        if (mailbox(command).isEmpty() && !lan) {
            OpenDefault.checkPublicMailbox(command).ifPresent(console::note);
        }
    }

    private static void apply(TransferOptions options, Optional<Code> given, Console console) {
        given.ifPresent(options::code);
        options.onStatus(console::note);
    }

    record CodeEvent(String code) implements JsonEvent {}
}

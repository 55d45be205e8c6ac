package dev.starling.cli.identity;

import dev.starling.cli.address.StreamAddressConverter;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonLine;
import dev.starling.cli.frame.OpenDefault;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.session.HostSession;
import dev.starling.cli.session.HostSettings;
import dev.starling.encoding.Multiaddr;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.IdentityUse;
import dev.starling.node.profile.UserFolders;
import dev.starling.peer.PeerException;
import dev.starling.reach.Ticket;
import dev.starling.transfer.TransferOptions;
import dev.starling.transfer.Transfers;
import dev.starling.transfer.address.MailboxUrl;
import dev.starling.wormhole.Code;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code starling pair}. */
@Command(
        header = "Exchange tickets with another machine, using a short one-time code.",
        description = {
            "Run it without CODE on one machine, and with the printed code on the other. Each then has the other as a"
                    + " contact. The first to enter the code becomes the contact, so pass it on privately.",
            "",
            "With --json {\"event\":\"code\",\"code\"} on the first machine, and {\"event\":\"paired\",\"name\",\"peerId\","
                    + "\"ticket\"} on both."
        },
        footer = {"  starling pair laptop", "  starling pair desktop 7-crossover-clockwork"})
public final class PairCommand extends CliCommand {
    private static final Duration MAILBOX_TIMEOUT = Duration.ofSeconds(20);

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "NAME",
            description = "The contact name under which to store the other machine, such as laptop.")
    private @Nullable String name;

    @Parameters(
            index = "1..*",
            arity = "0..*",
            paramLabel = "CODE",
            description =
                    "The code that 'starling pair' printed on the other machine. Without it, a new code is created and printed.")
    private List<String> code = new ArrayList<>();

    @Option(
            names = "--force",
            order = 1,
            description =
                    "Replace an existing contact named NAME. The new peer can then use all services that allow this name.")
    private boolean force;

    @Option(
            names = "--relay-url",
            paramLabel = "URL",
            order = 10,
            description =
                    "Server through which the two machines find each other (a magic-wormhole mailbox server), as ws://HOST:PORT/v1. Default: the server that 'starling init' configured, or magic-wormhole's public server.")
    private @Nullable String server;

    @Option(
            names = "--bootstrap",
            paramLabel = "MULTIADDR",
            converter = StreamAddressConverter.class,
            order = 11,
            description =
                    "Address of a server ('starling seed' or a DHT node) through which the other machine can later find this one; may be repeated. Default: the server that 'starling init' configured.")
    private List<Multiaddr> bootstrap = new ArrayList<>();

    @Option(
            names = "--key",
            paramLabel = "FILE",
            order = 12,
            description = "Private key file with the identity to pair. Default: the key that 'starling init' created.")
    private @Nullable Path key;

    public PairCommand(Shell shell) {
        super(shell);
    }

    @Override
    public void checkValues() {
        if (server != null) {
            mailbox(server);
        }
    }

    @Override
    public int run(Console console) {
        if (name != null && Code.isValid(name)) {
            throw usage("missing argument NAME: put your name for the other machine first, as in starling pair desktop "
                    + name);
        }
        String contact = ContactsCommand.name(name, this);
        Optional<Code> given = code();
        Optional<URI> mailbox = Optional.ofNullable(server).map(this::mailbox);
        if (mailbox.isEmpty()) {
            OpenDefault.checkPublicMailbox(this).ifPresent(console::note);
        }
        UserFolders folders = UserFolders.required(shell().environment());
        Ticket own = OwnTicket.of(shell(), key, bootstrap, List.of());
        // The other side stores this one at the same time, so find a conflict before the exchange.
        if (!force && Contacts.read(shell().environment()).named(contact).isPresent()) {
            throw new CommandFailed(
                    "there is already a contact " + contact + "; choose another name, or add --force to replace it");
        }
        Ticket other = exchange(own, given, mailbox, console);
        if (other.peerId().equals(own.peerId())) {
            throw new CommandFailed(
                    "the other side has this user's own identity; run 'starling pair' on the other machine."
                            + " If its profile is a copy of this one, move that copy away and run 'starling init' there first");
        }
        Contacts.add(folders, contact, other, force);
        console.result(
                () -> ContactsCommand.json("paired", contact, other),
                () -> console.paint().strong("paired: " + contact + " is " + other.peerId())
                        + "\nthe other machine should show this one as " + own.peerId());
        return ExitCode.DONE;
    }

    private URI mailbox(String url) {
        return MailboxUrl.parse(url)
                .orElseThrow(() ->
                        usage("\"" + url + "\" is not a valid mailbox server; expected e.g. ws://192.0.2.7:4000/v1"));
    }

    private Optional<Code> code() {
        if (code.isEmpty()) {
            return Optional.empty();
        }
        Code typed;
        try {
            typed = Code.typed(String.join(" ", code));
        } catch (IllegalArgumentException e) {
            throw usage(String.valueOf(e.getMessage()));
        }
        typed.meant().ifPresent(meant -> {
            throw usage("\"" + typed + "\" looks mistyped, and each code allows only one attempt; did you mean " + meant
                    + "?");
        });
        return Optional.of(typed);
    }

    private Ticket exchange(Ticket own, Optional<Code> given, Optional<URI> mailbox, Console console) {
        HostSettings settings = new HostSettings().as(IdentityUse.NONE);
        try (HostSession session = HostSession.open(shell(), console, settings, options -> {})) {
            Transfers transfers = Transfers.on(session.peer());
            return Ticket.parse(session.await(
                    "the other side",
                    () -> transfers.exchange(
                            own.toString(),
                            named -> print(named, mailbox, given.isPresent(), console),
                            options -> apply(options, given, mailbox, console))));
        } catch (PeerException e) {
            throw new CommandFailed(e.getMessage()
                    + (e.code() == PeerException.Code.UNREACHABLE
                            ? "; name another mailbox server with --relay-url, or exchange the tickets of 'starling id'"
                                    + " and use 'starling contacts add'"
                            : ""));
        }
    }

    private static void apply(TransferOptions options, Optional<Code> given, Optional<URI> mailbox, Console console) {
        given.ifPresent(options::code);
        mailbox.ifPresent(options::server);
        options.connectTimeout(MAILBOX_TIMEOUT);
        options.onStatus(note -> console.note(note.replace("the sender", "the other side")));
    }

    private static void print(Code named, Optional<URI> mailbox, boolean entered, Console console) {
        if (!entered) {
            console.result(
                    () -> JsonLine.event("code").with("code", named.text()),
                    () -> "code: " + console.paint().strong(named.text())
                            + "\non the other machine, run this with its name for this one:\n  starling pair NAME "
                            + named
                            + mailbox.map(url -> " --relay-url " + url).orElse(""));
        }
    }
}

package dev.starling.cli.identity;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.JsonEvent.Inline;
import dev.starling.cli.frame.Shell;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.UserFolders;
import dev.starling.reach.Ticket;
import dev.starling.transfer.Code;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code starling pair}. */
@Command(
        header = "Exchange tickets with another machine, using a short one-time code.",
        description = {
            "Run it without CODE on one machine, and with - on the other, where you then enter the printed code. Each then has the other as a"
                    + " contact. The first to enter the code becomes the contact, so pass it on privately.",
            "",
            "With --json {\"event\":\"code\",\"code\"} on the first machine, and {\"event\":\"paired\",\"name\",\"peerId\","
                    + "\"ticket\"} on both."
        },
        footer = {"  starling pair laptop", "  starling pair desktop -"})
public final class PairCommand extends CliCommand {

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
                    "Give - to enter the code that 'starling pair' printed on the other machine; an argument shows in the process list. Without it, a new code is created and printed.")
    private List<String> code = new ArrayList<>();

    @Option(
            names = "--force",
            order = 1,
            description =
                    "Replace an existing contact named NAME. The new peer can then use all services that allow this name.")
    private boolean force;

    @Mixin
    private final CodeOptions meeting = new CodeOptions();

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
        var _ = meeting.mailbox(this);
    }

    @Override
    public int run(Console console) {
        if (name != null && Code.isValid(name)) {
            throw usage(
                    "missing argument NAME: put your name for the other machine first, as in starling pair desktop -");
        }
        String contact = ContactsCommand.name(name, this);
        Optional<Code> given = CodeOptions.parse(code, this);
        meeting.warnIfPublic(this, console);
        UserFolders folders = UserFolders.required(shell().environment());
        Ticket own = OwnTicket.of(shell(), key, meeting.bootstrap(), List.of());
        // The other side stores this one at the same time, so find a conflict before the exchange.
        if (!force && Contacts.read(shell().environment()).named(contact).isPresent()) {
            throw new CommandFailed(
                    "there is already a contact " + contact + "; choose another name, or add --force to replace it");
        }
        Ticket other = meeting.meet(
                this,
                console,
                given,
                "run this with its name for this one:\n  starling pair NAME -",
                ", or exchange the tickets of 'starling id' and use 'starling contacts add'",
                (transfers, named, options) -> Ticket.parse(transfers.exchange(own.toString(), named, options)));
        if (other.peerId().equals(own.peerId())) {
            throw new CommandFailed(
                    "the other side has this user's own identity; run 'starling pair' on the other machine."
                            + " If its profile is a copy of this one, move that copy away and run 'starling init' there first");
        }
        Contacts.add(folders, contact, other, force);
        SshCommand.updateNames(this, console);
        console.result(
                () -> new PairedEvent(new ContactFields(contact, other)),
                () -> console.paint().strong("paired: " + contact + " is " + other.peerId())
                        + "\nthe other machine should show this one as " + own.peerId());
        return ExitCode.DONE;
    }

    record PairedEvent(@Inline ContactFields contact) implements JsonEvent {}
}

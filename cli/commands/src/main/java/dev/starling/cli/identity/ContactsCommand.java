package dev.starling.cli.identity;

import dev.starling.cli.frame.ActionsCommand;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Commands;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.JsonEvent.Inline;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.session.LockoutGuard;
import dev.starling.cli.session.ProfileEdit;
import dev.starling.encoding.PeerId;
import dev.starling.internal.store.disk.StagedFile;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.Setting;
import dev.starling.node.profile.UserFolders;
import dev.starling.peer.PeerException;
import dev.starling.reach.Ticket;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code starling contacts} and its actions. */
@Command(
        header = "Manage your names for other peers, and make them known to SSH.",
        synopsisSubcommandLabel = "ACTION",
        description =
                "A contact's name is accepted wherever a peer is named. Outside a fleet, names are stored only on this machine, and a"
                        + " contact can send you messages, and files if you have an inbox. It reaches a tunnel only if that tunnel's allow-list names it.",
        footer = {
            "  starling contacts add desktop starlingaefcmab…",
            "  starling contacts list",
            "  starling contacts remove desktop"
        })
public final class ContactsCommand extends ActionsCommand {
    /** @param program builds the model of all commands */
    public ContactsCommand(Shell shell, Supplier<CommandSpec> program) {
        super(
                shell,
                new Commands(List.of(
                        new Commands.Entry("add", Add::new),
                        new Commands.Entry("list", Show::new),
                        new Commands.Entry(
                                "rename", given -> new RenameContactCommand(given, new ContactKeys(program))),
                        new Commands.Entry("remove", given -> new Remove(given, new ContactKeys(program))),
                        new Commands.Entry("ssh", SshCommand::new))),
                "missing action: specify add, list, rename, remove or ssh");
    }

    /** Returns a name in its stored form, or throws a usage error. */
    static String name(@Nullable String given, CliCommand command) {
        if (given == null) {
            throw command.usage("missing argument NAME: specify your name for the other peer, such as laptop");
        }
        try {
            return Contacts.checkedName(given);
        } catch (PeerException e) {
            throw command.usage(String.valueOf(e.getMessage()));
        }
    }

    @Command(
            header = "Store a peer under a name.",
            description = "Adding the same peer again updates its addresses. With --json one line"
                    + " {\"event\":\"contact\",\"name\",\"peerId\",\"ticket\"}.",
            footer = "  starling contacts add desktop starlingaefcmab…")
    static final class Add extends CliCommand {
        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "NAME",
                description = "Your name for the peer, such as laptop.")
        private @Nullable String name;

        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "PEER",
                description =
                        "The peer to store: the ticket that 'starling id' prints on its machine, its peer id, or a multiaddr that ends with its peer id.")
        private @Nullable String peer;

        @Option(
                names = "--force",
                order = 1,
                description =
                        "Replace an existing contact named NAME. The new peer can then use all services that allow this name.")
        private boolean force;

        Add(Shell shell) {
            super(shell);
        }

        @Override
        public int run(Console console) {
            String stored = name(name, this);
            if (peer == null) {
                throw usage("missing argument PEER: specify the ticket that 'starling id' prints on the other machine");
            }
            Ticket ticket;
            try {
                ticket = Ticket.parse(peer);
            } catch (PeerException e) {
                throw usage(String.valueOf(e.getMessage()));
            }
            Contacts.add(UserFolders.required(shell().environment()), stored, ticket, force);
            SshCommand.updateNames(this, console);
            console.result(
                    () -> new ContactEvent(new ContactFields(stored, ticket), Optional.empty()),
                    () -> stored + " is " + ticket.peerId());
            return ExitCode.DONE;
        }
    }

    @Command(
            header = "List the contacts.",
            description =
                    "With --json one line {\"event\":\"contact\",\"name\",\"peerId\",\"ticket\",\"fleet\"} for each.",
            footer = "  starling contacts list")
    static final class Show extends CliCommand {
        Show(Shell shell) {
            super(shell);
        }

        @Override
        public int run(Console console) {
            Contacts contacts = Contacts.read(shell().environment());
            Map<String, Ticket> all = contacts.all();
            int width = all.keySet().stream().mapToInt(String::length).max().orElse(0);
            all.forEach((name, ticket) -> console.result(
                    () -> new ContactEvent(
                            new ContactFields(name, ticket),
                            Optional.of(contacts.memberIds().contains(ticket.peerId()))),
                    () -> TerminalText.inline(name)
                            + " ".repeat(width + 2 - name.length())
                            + ticket.peerId()
                            + (contacts.memberIds().contains(ticket.peerId()) ? "  (fleet)" : "")));
            if (!contacts.problems().isEmpty()) {
                throw new CommandFailed(String.join(". ", contacts.problems()));
            }
            if (all.isEmpty()) {
                console.note("there are no contacts; add one with 'starling pair NAME' or 'starling contacts add'");
            }
            return ExitCode.DONE;
        }
    }

    @Command(
            header = "Remove a contact.",
            description =
                    "Its connections close within a second, also where an allow-list has its peer id instead of its name."
                            + " With --json one line {\"event\":\"removed\",\"name\"}.",
            footer = "  starling contacts remove desktop")
    static final class Remove extends CliCommand {
        @Parameters(arity = "0..1", paramLabel = "NAME", description = "The name of the contact to remove.")
        private @Nullable String name;

        private final ContactKeys keys;

        Remove(Shell shell, ContactKeys keys) {
            super(shell);
            this.keys = keys;
        }

        /** Puts the contact's name in place of its peer id in the allow-lists, so that they end with it. An emptied list might admit everyone. */
        private boolean replacePeerId(String stored, Contacts before, Console console) {
            Optional<PeerId> id = before.named(stored)
                    .map(Ticket::peerId)
                    .filter(peer -> before.without(stored).nameOf(peer).isEmpty());
            if (id.isEmpty() || configuration().inFile().stream().noneMatch(setting -> allows(setting, id.get()))) {
                return false;
            }
            ProfileEdit.edit(this, StagedFile.Access.DEFAULT, file -> {
                for (Setting setting : file.settings()) {
                    if (allows(setting, id.get())) {
                        file.replaceValues(
                                setting.path(),
                                entries(setting)
                                        .map(entry -> isPeer(entry, id.get()) ? stored : entry)
                                        .toList());
                        console.note(setting.origin() + " had the peer id of " + stored + ", which admits no peer now");
                    }
                }
            });
            return true;
        }

        private static boolean allows(Setting setting, PeerId peer) {
            return setting.key().endsWith("allow") && entries(setting).anyMatch(entry -> isPeer(entry, peer));
        }

        private static Stream<String> entries(Setting setting) {
            return setting.values().stream()
                    .flatMap(value -> Stream.of(value.split(",")))
                    .map(String::strip);
        }

        private static boolean isPeer(String entry, PeerId peer) {
            try {
                return Ticket.parse(entry).peerId().equals(peer);
            } catch (PeerException nameOrNetwork) {
                return false;
            }
        }

        @Override
        public int run(Console console) {
            String stored = name(name, this);
            Contacts before = Contacts.readOrNone(shell().environment());
            if (before.named(stored)
                    .filter(ticket -> before.memberIds().contains(ticket.peerId()))
                    .isPresent()) {
                String advice = stored
                        + " is a machine of your fleet, and keeps that access until you run 'starling fleet remove "
                        + stored + "'";
                if (!before.isPaired(stored)) {
                    throw new CommandFailed(advice);
                }
                console.note(advice);
            }
            LockoutGuard.checkContacts(this, console, before, before.without(stored));
            boolean edited;
            try {
                edited = replacePeerId(stored, before, console);
                Contacts.remove(UserFolders.required(shell().environment()), stored);
            } catch (PeerException e) {
                throw ProfileEdit.accessContinues(e, stored + " is not removed, and its access continues");
            }
            if (edited) {
                ProfileEdit.reloadUp(this, console);
            }
            console.result(() -> new RemovedEvent(stored), () -> "removed " + stored);
            if (Contacts.readOrNone(shell().environment()).named(stored).isPresent()) {
                console.note("every rule for " + stored
                        + " now admits the machine of your fleet with that name; 'starling config' shows the rules");
                return ExitCode.DONE;
            }
            for (Setting setting : keys.naming(stored, configuration().inFile())) {
                boolean exposeTable = setting.key().equals("inbox-allow")
                        || (setting.table().size() == 2
                                && setting.table().getFirst().equals("expose"));
                console.note(setting.origin() + " still names " + stored
                        + (exposeTable
                                ? "; that entry now admits no peer, and causes a warning until you remove it"
                                : "; remove it there, or that command will not start"));
            }
            return ExitCode.DONE;
        }
    }

    record RemovedEvent(String name) implements JsonEvent {}

    record ContactEvent(@Inline ContactFields contact, Optional<Boolean> fleet) implements JsonEvent {}
}

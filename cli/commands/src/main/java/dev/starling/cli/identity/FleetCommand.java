package dev.starling.cli.identity;

import dev.starling.cli.frame.ActionsCommand;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Commands;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.JsonEvent.Inline;
import dev.starling.cli.frame.Prompts;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.session.BootstrapOption;
import dev.starling.cli.session.LockoutGuard;
import dev.starling.encoding.Multiaddr;
import dev.starling.node.fleet.Enrollment;
import dev.starling.node.fleet.FleetState;
import dev.starling.node.fleet.Member;
import dev.starling.node.fleet.Membership;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.FleetFile;
import dev.starling.node.profile.ProfileFiles;
import dev.starling.node.profile.UserFolders;
import dev.starling.reach.Ticket;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code starling fleet} and its actions. */
@Command(
        header = "Join your own machines with one code each, and remove a lost one everywhere.",
        synopsisSubcommandLabel = "ACTION",
        description =
                "The machines of a fleet know each other by name, and 'starling fleet list' shows them. They get only the access that a rule gives to their names or to fleet:all."
                        + " Only the machine with the fleet key can add and remove machines.",
        footer = {
            "  starling fleet create desktop",
            "  starling fleet add laptop",
            "  starling fleet join",
            "  starling fleet remove laptop"
        })
public final class FleetCommand extends ActionsCommand {
    public FleetCommand(Shell shell) {
        super(
                shell,
                new Commands(List.of(
                        new Commands.Entry("create", Create::new),
                        new Commands.Entry("add", Add::new),
                        new Commands.Entry("join", JoinFleetCommand::new),
                        new Commands.Entry("list", Show::new),
                        new Commands.Entry("remove", RemoveMachineCommand::new),
                        new Commands.Entry("leave", Leave::new))),
                "missing action: specify create, add, join, list, remove or leave");
    }

    static FleetFile fileOf(CliCommand command) {
        return new FleetFile(UserFolders.required(command.shell().environment()));
    }

    static boolean isMember(FleetState state, Ticket own) {
        return state.active().filter(fleet -> fleet.isMember(own.peerId())).isPresent();
    }

    @Command(
            header = "Create a fleet, whose key stays on this machine.",
            description =
                    "Choose a machine that does not travel. With --json one line {\"event\":\"created\",\"name\",\"peerId\",\"ticket\",\"key\"}.",
            footer = "  starling fleet create desktop")
    static final class Create extends CliCommand {
        @Parameters(arity = "0..1", paramLabel = "NAME", description = "The name of this machine, such as desktop.")
        private @Nullable String name;

        @Mixin
        private final BootstrapOption bootstrap = new BootstrapOption(
                11,
                "Server ('starling seed' or a DHT node) through which the machines find each other; may be repeated. Default: the server that 'starling init' configured.");

        Create(Shell shell) {
            super(shell);
        }

        @Override
        public int run(Console console) {
            if (name == null) {
                throw usage("missing argument NAME: specify a name for this machine, such as desktop");
            }
            String stored = ContactsCommand.name(name, this);
            Ticket own = OwnTicket.of(shell(), null, bootstrap.addresses(), List.of());
            FleetFile file = fileOf(this);
            if (ProfileFiles.mayExist(file.keyPath()) && !ProfileFiles.mayExist(file.path())) {
                Prompts.warnBefore(
                        shell(), console, "this machine has the key of another fleet; " + FleetKey.restoreAdvice(file));
            }
            file.update(state -> {
                if (isMember(state, own)) {
                    throw new CommandFailed(
                            "this machine is already in a fleet; to create another, run 'starling fleet leave' first");
                }
                return state.create(FleetKey.create(shell(), file, console), stored, own);
            });
            console.result(
                    () -> new CreatedEvent(
                            new ContactFields(stored, own), file.keyPath().toString()),
                    () -> console.paint().strong("created a fleet, in which this machine is " + stored)
                            + "\nits key is "
                            + TerminalText.inline(file.keyPath().toString())
                            + "\nnext, run 'starling fleet add NAME' for each further machine");
            return ExitCode.DONE;
        }
    }

    @Command(
            header = "Print a one-time code with which another machine joins the fleet.",
            description =
                    "The first to enter the code becomes a member, so pass it on privately. With --json {\"event\":\"code\",\"code\"}, and then {\"event\":\"added\",\"name\",\"peerId\",\"ticket\"}.",
            footer = "  starling fleet add laptop")
    static final class Add extends CliCommand {
        @Parameters(
                arity = "0..1",
                paramLabel = "NAME",
                description = "The name that the new machine gets on all machines.")
        private @Nullable String name;

        @Mixin
        private final CodeOptions meeting = new CodeOptions();

        Add(Shell shell) {
            super(shell);
        }

        @Override
        public int run(Console console) {
            String stored = ContactsCommand.name(name, this);
            meeting.warnIfPublic(this, console);
            FleetKey key = FleetKey.require(shell());
            if (FleetKey.activeIn(key.file().read()).members().stream()
                    .anyMatch(member -> member.name().equals(stored))) {
                console.note(stored + " is already a member, so only that machine can use this code");
            }
            Ticket added = meeting.meet(
                    this,
                    console,
                    Optional.empty(),
                    "run:\n  starling fleet join",
                    "",
                    (transfers, named, options) -> transfers.exchange(
                            Enrollment.PURPOSE,
                            swap -> Enrollment.invite(swap, machine -> admit(key, stored, machine, console)),
                            named,
                            options));
            SshCommand.updateNames(this, console);
            console.result(
                    () -> new AddedEvent(new ContactFields(stored, added)),
                    () -> console.paint().strong(stored + " has joined the fleet"));
            console.note(
                    "back up " + key.file().keyPath() + " to a place outside the fleet; it now names this machine too");
            return ExitCode.DONE;
        }

        /** The machine is a member from here on, even if the exchange then fails. */
        private static Membership admit(FleetKey key, String name, Ticket machine, Console console) {
            Membership next = key.add(name, machine, console);
            console.note("the member list now has " + name + " as " + machine.peerId());
            return next;
        }
    }

    @Command(
            header = "List the machines of the fleet, and its seeds.",
            description =
                    "With --json one line {\"event\":\"member\",\"name\",\"peerId\",\"ticket\",\"self\",\"keyHolder\",\"removed\"} for each,"
                            + " and then {\"event\":\"seeds\",\"addrs\"}.",
            footer = "  starling fleet list")
    static final class Show extends CliCommand {
        Show(Shell shell) {
            super(shell);
        }

        @Override
        public int run(Console console) {
            FleetState state = fileOf(this).read();
            Membership fleet = FleetKey.activeIn(state);
            List<Member> all = Stream.concat(fleet.members().stream(), fleet.removed().stream())
                    .sorted(Comparator.comparing(Member::removed).thenComparing(Member::name))
                    .toList();
            int width = all.stream().mapToInt(one -> one.name().length()).max().orElse(0);
            for (Member one : all) {
                boolean self = state.self().equals(Optional.of(one.id()));
                console.result(
                        () -> new MemberEvent(
                                new ContactFields(one.name(), one.ticket()), self, one.heldKey(), one.removed()),
                        () -> TerminalText.inline(one.name())
                                + " ".repeat(width + 2 - one.name().length())
                                + one.id()
                                + (self ? "  this one" : "")
                                + (one.removed() ? "  removed" : "")
                                + (one.heldKey() ? "  key" : ""));
            }
            List<String> seeds =
                    fleet.seeds().current().stream().map(Multiaddr::toString).toList();
            if (console.json() || !seeds.isEmpty()) {
                console.result(
                        () -> new SeedsEvent(seeds), () -> TerminalText.inline("seeds: " + String.join(", ", seeds)));
            }
            return ExitCode.DONE;
        }
    }

    @Command(
            header = "Stop trusting the fleet on this machine.",
            description =
                    "The other machines trust this one until you remove it. With --json one line {\"event\":\"left\"}.",
            footer = "  starling fleet leave")
    static final class Leave extends CliCommand {
        Leave(Shell shell) {
            super(shell);
        }

        @Override
        public int run(Console console) {
            Contacts before = Contacts.readOrNone(shell().environment());
            LockoutGuard.checkContacts(
                    this, console, before, before.with(before.fleet().leave()));
            fileOf(this).update(state -> {
                if (state.membership().isEmpty()) {
                    throw new CommandFailed("this machine is in no fleet, so there is nothing to do");
                }
                return state.leave();
            });
            console.result(
                    () -> new LeftEvent(),
                    () ->
                            "left the fleet; its machines trust this one until you run 'starling fleet remove NAME' with the fleet key");
            return ExitCode.DONE;
        }
    }

    record SeedsEvent(List<String> addrs) implements JsonEvent {}

    record LeftEvent() implements JsonEvent {}

    record CreatedEvent(@Inline ContactFields machine, String key) implements JsonEvent {}

    record AddedEvent(@Inline ContactFields machine) implements JsonEvent {}

    record MemberEvent(@Inline ContactFields machine, boolean self, boolean keyHolder, boolean removed)
            implements JsonEvent {}
}

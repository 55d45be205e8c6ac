package dev.starling.cli.identity;

import dev.starling.cli.address.StreamAddressConverter;
import dev.starling.cli.frame.ActionsCommand;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Commands;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonLine;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.TerminalText;
import dev.starling.encoding.Multiaddr;
import dev.starling.node.fleet.Enrollment;
import dev.starling.node.fleet.FleetState;
import dev.starling.node.fleet.Member;
import dev.starling.node.fleet.Membership;
import dev.starling.node.profile.FleetFile;
import dev.starling.node.profile.UserFolders;
import dev.starling.reach.Ticket;
import dev.starling.wormhole.Code;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code starling fleet} and its actions. */
@Command(
        header = "Join your own machines with one code each, and remove a lost one everywhere.",
        synopsisSubcommandLabel = "ACTION",
        description =
                "The machines of a fleet know each other by name, and 'starling contacts list' shows them. They get only the access that a rule gives to their names or to fleet:all."
                        + " Only the machine with the fleet key can add and remove machines.",
        footer = {
            "  starling fleet create desktop",
            "  starling fleet add laptop",
            "  starling fleet join 7-crossover-clockwork",
            "  starling fleet remove laptop"
        })
public final class FleetCommand extends ActionsCommand {
    public FleetCommand(Shell shell) {
        super(
                shell,
                new Commands(List.of(
                        new Commands.Entry("create", Create::new),
                        new Commands.Entry("add", Add::new),
                        new Commands.Entry("join", Join::new),
                        new Commands.Entry("remove", RemoveMachineCommand::new),
                        new Commands.Entry("leave", Leave::new))),
                "missing action: specify create, add, join, remove or leave");
    }

    private static FleetFile fileOf(CliCommand command) {
        return new FleetFile(UserFolders.required(command.shell().environment()));
    }

    private static boolean isMember(FleetState state, Ticket own) {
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

        @Option(
                names = "--bootstrap",
                paramLabel = "MULTIADDR",
                converter = StreamAddressConverter.class,
                order = 11,
                description =
                        "Server ('starling seed' or a DHT node) through which the machines find each other; may be repeated. Default: the server that 'starling init' configured.")
        private List<Multiaddr> bootstrap = new ArrayList<>();

        Create(Shell shell) {
            super(shell);
        }

        @Override
        public int run(Console console) {
            if (name == null) {
                throw usage("missing argument NAME: specify a name for this machine, such as desktop");
            }
            String stored = ContactsCommand.name(name, this);
            Ticket own = OwnTicket.of(shell(), null, bootstrap, List.of());
            FleetFile file = fileOf(this);
            file.update(state -> {
                if (isMember(state, own)) {
                    throw new CommandFailed(
                            "this machine is already in a fleet; to create another, run 'starling fleet leave' first");
                }
                return state.create(FleetKey.create(shell(), file, console), stored, own);
            });
            console.result(
                    () -> ContactsCommand.json("created", stored, own)
                            .with("key", file.keyPath().toString()),
                    () -> console.paint().strong("created a fleet, in which this machine is " + stored)
                            + "\nback up its key to a place outside the fleet: "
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
                    "run:\n  starling fleet join ",
                    "",
                    (transfers, named, options) -> transfers.exchange(
                            Enrollment.PURPOSE,
                            swap -> Enrollment.invite(swap, machine -> admit(key, stored, machine, console)),
                            named,
                            options));
            console.result(
                    () -> ContactsCommand.json("added", stored, added),
                    () -> console.paint().strong(stored + " has joined the fleet"));
            return ExitCode.DONE;
        }

        /** The machine is a member from here on, even if the exchange then fails. */
        private static Membership admit(FleetKey key, String name, Ticket machine, Console console) {
            Membership next = key.add(name, machine);
            console.note("the member list now has " + name + " as " + machine.peerId());
            return next;
        }
    }

    @Command(
            header = "Join a fleet with the code of 'starling fleet add'.",
            description = "With --json one line {\"event\":\"joined\",\"name\",\"peerId\",\"ticket\",\"members\"}.",
            footer = "  starling fleet join 7-crossover-clockwork")
    static final class Join extends CliCommand {
        @Parameters(
                arity = "0..*",
                paramLabel = "CODE",
                description = "The code that the machine with the fleet key has printed.")
        private List<String> code = new ArrayList<>();

        @Option(
                names = "--force",
                order = 1,
                description = "Replace this machine's present fleet. The rules for fleet:all then admit the new one.")
        private boolean force;

        @Mixin
        private final CodeOptions meeting = new CodeOptions();

        Join(Shell shell) {
            super(shell);
        }

        @Override
        public int run(Console console) {
            Code given = CodeOptions.parse(code, this)
                    .orElseThrow(
                            () -> usage(
                                    "missing argument CODE: run 'starling fleet add NAME' on the machine that has created the fleet"));
            Ticket own = OwnTicket.of(shell(), null, meeting.bootstrap(), List.of());
            FleetFile file = fileOf(this);
            if (isMember(file.read(), own) && !force) {
                throw new CommandFailed("this machine is already in a fleet; add --force to replace it");
            }
            meeting.warnIfPublic(this, console);
            FleetState state = meeting.meet(
                    this,
                    console,
                    Optional.of(given),
                    "",
                    "",
                    (transfers, named, options) -> transfers.exchange(
                            Enrollment.PURPOSE, swap -> Enrollment.join(swap, own, file), named, options));
            String name =
                    FleetKey.activeIn(state).entry(own.peerId()).orElseThrow().name();
            List<String> others =
                    state.others().stream().map(Member::name).sorted().toList();
            console.result(
                    () -> ContactsCommand.json("joined", name, own).with("members", others),
                    () -> console.paint().strong("joined the fleet as " + name) + " (" + own.peerId()
                            + ")\nits other machines are " + String.join(", ", others));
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
            fileOf(this).update(state -> {
                if (state.membership().isEmpty()) {
                    throw new CommandFailed("this machine is in no fleet, so there is nothing to do");
                }
                return state.leave();
            });
            console.result(
                    () -> JsonLine.event("left"),
                    () ->
                            "left the fleet; its machines trust this one until you run 'starling fleet remove NAME' with the fleet key");
            return ExitCode.DONE;
        }
    }
}

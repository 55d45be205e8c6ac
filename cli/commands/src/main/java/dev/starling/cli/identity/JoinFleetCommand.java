package dev.starling.cli.identity;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.JsonEvent.Inline;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.profile.OptionTraits;
import dev.starling.cli.session.DhtMode;
import dev.starling.cli.session.HostSession;
import dev.starling.cli.session.HostSettings;
import dev.starling.cli.session.LockoutGuard;
import dev.starling.cli.session.ProfileIdentity;
import dev.starling.identity.Identity;
import dev.starling.internal.store.state.KeyFile;
import dev.starling.node.fleet.Enrollment;
import dev.starling.node.fleet.FleetState;
import dev.starling.node.fleet.Member;
import dev.starling.node.fleet.Membership;
import dev.starling.node.host.FleetRestorer;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.FleetBackup;
import dev.starling.node.profile.FleetFile;
import dev.starling.node.profile.IdentityUse;
import dev.starling.node.profile.ProfileFiles;
import dev.starling.peer.PeerException;
import dev.starling.reach.Ticket;
import dev.starling.transfer.Code;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code starling fleet join}. */
@Command(
        header = "Join a fleet with the code of 'starling fleet add', or with the backup of its key.",
        description = "With --json one line {\"event\":\"joined\",\"name\",\"peerId\",\"ticket\",\"members\"}.",
        footer = {
            "  starling fleet join",
            "  starling fleet join --restore /media/stick/fleet.key --name desktop --force"
        })
final class JoinFleetCommand extends CliCommand {
    /** The fleet key, the name that this machine takes, and the machines to ask for the list. */
    private record Backup(Identity key, String name, List<Ticket> machines) {}

    @Parameters(
            arity = "0..*",
            paramLabel = "CODE",
            description =
                    "The code that the machine with the fleet key has printed. Default: read it from the terminal or stdin, outside the process list.")
    private List<String> code = new ArrayList<>();

    @Option(
            names = "--force",
            order = 1,
            description = "Replace this machine's present fleet, whose rules for fleet:all then admit the new one."
                    + " With --restore, also remove the member that has the name.")
    private boolean force;

    @OptionTraits({})
    @Option(
            names = "--new-identity",
            order = 2,
            description =
                    "Give this machine a new identity when it has joined, because its disk is a copy or the fleet has removed it.")
    private boolean newIdentity;

    @OptionTraits({})
    @Option(
            names = "--restore",
            paramLabel = "FILE",
            order = 3,
            description = "Join with this backup of fleet.key instead of a code.")
    private @Nullable Path backup;

    @OptionTraits({})
    @Option(names = "--name", paramLabel = "NAME", order = 4, description = "With --restore, the name of this machine.")
    private @Nullable String name;

    @OptionTraits({})
    @Option(
            names = "--member",
            paramLabel = "PEER",
            order = 5,
            description =
                    "With --restore, the ticket or the peer id of a running member. Default: those that the backup names.")
    private List<String> members = new ArrayList<>();

    @Mixin
    private final CodeOptions meeting = new CodeOptions();

    private boolean undelivered;

    JoinFleetCommand(Shell shell) {
        super(shell);
    }

    @Override
    public int run(Console console) {
        Path key = backup;
        if (key == null ? name != null || !members.isEmpty() : name == null || !code.isEmpty()) {
            throw usage("give either CODE, or --restore FILE with --name NAME; --member needs --restore");
        }
        Optional<Code> given = CodeOptions.parse(key == null && code.isEmpty() ? CodeOptions.FROM_STDIN : code, this);
        FleetFile file = FleetCommand.fileOf(this);
        Backup restored = key == null ? null : readBackup(key);
        Ticket present = OwnTicket.of(shell(), null, meeting.bootstrap(), List.of());
        Identity identity = newIdentity
                ? Identity.generate(new SecureRandom())
                : ProfileIdentity.stored(shell()).orElseThrow();
        Ticket own = newIdentity ? Ticket.of(identity.peerId(), List.of(), meeting.bootstrap()) : present;
        checkReplacement(file, own, console);
        FleetState state;
        try {
            state = restored == null
                    ? enroll(given, own, file, console)
                    : restore(restored, identity, own, file, console);
        } finally {
            // A failed attempt must leave the machine its identity, by which the other members reach it.
            if (newIdentity && FleetCommand.isMember(file.read(), own)) {
                adopt(identity, file, console);
            }
        }
        SshCommand.updateNames(this, console);
        String joined =
                FleetKey.activeIn(state).entry(own.peerId()).orElseThrow().name();
        List<String> others = state.others().stream().map(Member::name).sorted().toList();
        console.result(
                () -> new JoinedEvent(new ContactFields(joined, own), others),
                () -> console.paint().strong("joined the fleet as " + joined) + " (" + own.peerId()
                        + ")\nits other machines are " + String.join(", ", others));
        if (undelivered) {
            throw new CommandFailed(
                    "no member has learned this machine's name, or of a removal; run 'starling up' until 'starling status' shows that");
        }
        return ExitCode.DONE;
    }

    private void adopt(Identity identity, FleetFile file, Console console) {
        FleetKey.install(file.folders().identityFile(), "identity", identity, console);
        console.note(
                "this machine has a new identity; restart 'starling up' if it runs. If its disk is a copy, delete the earlier key"
                        + (backup == null && ProfileFiles.mayExist(file.keyPath()) ? " and " + file.keyPath() : "")
                        + ", because this machine could otherwise act as the original");
    }

    private void checkReplacement(FleetFile file, Ticket own, Console console) {
        FleetState state = file.read();
        if (FleetCommand.isMember(state, own) && !force) {
            throw new CommandFailed(
                    "this machine is already in a fleet, as "
                            + FleetKey.activeIn(state)
                                    .entry(own.peerId())
                                    .orElseThrow()
                                    .name()
                            + ". If its disk is a copy of that machine's, add --new-identity; to replace the fleet, add --force");
        }
        if (backup == null && !newIdentity) {
            Contacts before = Contacts.readOrNone(shell().environment());
            LockoutGuard.checkContacts(
                    this, console, before, before.with(before.fleet().leave()));
        }
    }

    private FleetState enroll(Optional<Code> given, Ticket own, FleetFile file, Console console) {
        meeting.warnIfPublic(this, console);
        return meeting.meet(
                this,
                console,
                given,
                "",
                "",
                (transfers, named, options) -> transfers.exchange(
                        Enrollment.PURPOSE, swap -> Enrollment.join(swap, own, file), named, options));
    }

    private Backup readBackup(Path keyFile) {
        String wanted = ContactsCommand.name(name, this);
        // A USB stick has no permissions.
        Identity key = KeyFile.read(keyFile, /* evenIfLoose= */ true);
        return new Backup(key, wanted, machines(keyFile));
    }

    private FleetState restore(Backup restored, Identity identity, Ticket own, FleetFile file, Console console) {
        String wanted = restored.name();
        Identity key = restored.key();
        List<Ticket> machines = restored.machines();
        HostSettings settings = new HostSettings().as(IdentityUse.NONE);
        settings.identity(identity);
        settings.dials(meeting.bootstrap(), List.of());
        Membership fleet;
        try (HostSession session = HostSession.open(shell(), console, settings, options -> {
            options.outboundOnly(true);
            meeting.bootstrap().forEach(seed -> options.bootstrap(seed.toString()));
        })) {
            if (!meeting.bootstrap().isEmpty()) {
                DhtMode.CLIENT.join(session.peer(), /* privateNetwork= */ false);
            }
            FleetRestorer restorer = new FleetRestorer(session.peer(), key, own, settings.joinTimeout());
            console.note("asking the fleet's machines for its list");
            if (FleetRestorer.holderOf(fetch(session, restorer, machines), wanted, own)
                            .isPresent()
                    && !force) {
                throw new CommandFailed("another machine of the fleet is or was named " + wanted
                        + "; add --force to remove that machine, or choose another name");
            }
            fleet = session.await("the members", () -> restorer.claim(wanted));
            undelivered = !restorer.isClaimDelivered();
        }
        FleetKey.install(file.keyPath(), "fleet", key, console);
        new FleetKey(file, key, own.peerId()).change(state -> state.join(own.peerId(), fleet), console);
        return file.read();
    }

    private List<Ticket> machines(Path keyFile) {
        List<Ticket> all = new ArrayList<>(FleetBackup.members(keyFile));
        try {
            members.forEach(text -> all.add(Ticket.parse(text)));
        } catch (PeerException e) {
            throw usage("--member: " + e.getMessage());
        }
        if (!newIdentity) {
            Ticket own = OwnTicket.of(shell(), null, meeting.bootstrap(), List.of());
            all.removeIf(machine -> machine.peerId().equals(own.peerId()));
        }
        if (all.isEmpty()) {
            throw new CommandFailed(
                    keyFile + " is a key, but names no members, because it is from an earlier release or from before"
                            + " any had joined; add --member with the peer id of any member, which 'starling id' prints there");
        }
        return all;
    }

    private static Membership fetch(HostSession session, FleetRestorer restorer, List<Ticket> machines) {
        try {
            return session.await("the members", () -> restorer.fetch(machines));
        } catch (PeerException e) {
            throw new CommandFailed(
                    e.getMessage()
                            + "; check that 'starling up' runs on a member and that this machine has the fleet's seed, or name a later member with --member");
        }
    }

    record JoinedEvent(@Inline ContactFields machine, List<String> members) implements JsonEvent {}
}

package dev.starling.cli.identity;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Durations;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.profile.Strictness;
import dev.starling.cli.session.BootstrapOption;
import dev.starling.cli.session.HostSettings;
import dev.starling.cli.session.LockoutGuard;
import dev.starling.cli.session.ProfileSession;
import dev.starling.cli.session.TunnelHostOptions;
import dev.starling.encoding.PeerId;
import dev.starling.node.fleet.FleetState;
import dev.starling.node.fleet.Member;
import dev.starling.node.fleet.Membership;
import dev.starling.node.host.RemovalProgress;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.RunningCommand;
import dev.starling.peer.PeerException;
import dev.starling.reach.Ticket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code starling fleet remove}. */
@Command(
        header = "Remove a machine from the fleet, permanently and everywhere.",
        description = {
            "Each member then refuses that identity, even if it is also a paired contact. Offline members learn of it from a seed or any other member."
                    + " The command prints which members and seeds have stored the removal."
                    + " Exits with 1 if a member has not confirmed in time; the removal still stands, and 'starling status' shows the rest.",
            "",
            "With --json one line {\"event\":\"removal\",\"name\",\"peerId\",\"unconfirmed\",\"confirmed\",\"seeds\"}."
        },
        footer = "  starling fleet remove laptop")
final class RemoveMachineCommand extends CliCommand {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    @Parameters(arity = "0..1", paramLabel = "NAME", description = "The name or the peer id of the machine.")
    private @Nullable String name;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            order = 1,
            converter = Durations.class,
            description = "Time to wait for the confirmations, e.g. 30s. Default: 10s.")
    private Duration timeout = Duration.ofSeconds(10);

    @Mixin
    private final BootstrapOption bootstrap = new BootstrapOption(
            11,
            "Server ('starling seed' or a DHT node) through which the machines find each other; may be repeated. Default: the server that 'starling init' configured.");

    RemoveMachineCommand(Shell shell) {
        super(shell);
    }

    @Override
    public Strictness strictness() {
        return Strictness.IDENTITY_ONLY;
    }

    @Override
    public int run(Console console) {
        if (name == null) {
            throw usage("missing argument NAME: specify the machine to remove, such as laptop");
        }
        FleetKey key = FleetKey.require(shell());
        FleetState state = key.file().read();
        Member machine = find(name, FleetKey.activeIn(state));
        Contacts before = Contacts.readOrNone(shell().environment());
        FleetState after = key.without(machine.id(), state);
        LockoutGuard.checkContacts(this, console, before, before.with(after));
        Optional<String> storageProblem = store(key, machine, console);
        if (machine.heldKey()) {
            console.note(
                    machine.name()
                            + " has had the fleet key. If it was stolen, the thief can add machines, so move your machines to a new fleet; docs/how-to/fleet.md has the steps");
        }
        Membership signed = FleetKey.activeIn(after);
        // This machine cannot confirm what it has not stored.
        String self = state.nameOf(key.self());
        RemovalProgress progress =
                awaitConfirmations(signed, machine.id(), storageProblem.isEmpty() ? List.of() : List.of(self), console);
        List<String> confirmed = new ArrayList<>(
                signed.members().stream().map(Member::name).sorted().toList());
        progress.unconfirmed().forEach(confirmed::remove);
        console.result(
                () -> new RemovalEvent(
                        machine.name(), machine.id().toString(), progress.unconfirmed(), confirmed, progress.seeds()),
                () -> describe(machine.name(), self, confirmed, progress));
        if (storageProblem.isPresent() && !progress.unconfirmed().isEmpty()) {
            throw new CommandFailed("this machine has not stored the removal (" + storageProblem.get()
                    + "), so it can forget it and admit " + machine.name()
                    + " again; repair that, and run this command again");
        }
        return progress.unconfirmed().isEmpty() ? ExitCode.DONE : ExitCode.FAILED;
    }

    private static String describe(String removed, String self, List<String> confirmed, RemovalProgress progress) {
        String seeds = "stored at the seeds: " + listed(progress.seeds());
        if (progress.unconfirmed().isEmpty()) {
            return "all machines have removed " + removed + (progress.seeds().isEmpty() ? "" : "\n" + seeds);
        }
        String consequence;
        if (!progress.seeds().isEmpty()) {
            consequence = "they apply the removal when they reach such a seed or a member that has it";
        } else if (confirmed.stream().allMatch(self::equals)) {
            consequence = "no other machine and no seed has stored the removal, so the others still admit " + removed
                    + "; keep 'starling up' running here until 'starling status' no longer lists the removal";
        } else {
            consequence = "no seed has stored the removal, so they may admit " + removed
                    + " until they reach a member that has it; keep 'starling up' running on one";
        }
        return String.join(
                "\n",
                "confirmed by: " + listed(confirmed),
                seeds,
                "not confirmed yet: " + listed(progress.unconfirmed()),
                consequence);
    }

    private static String listed(List<String> names) {
        return names.isEmpty() ? "none" : TerminalText.inline(String.join(", ", names));
    }

    /** Returns why the removal could not be stored, which must not keep it from the other members. */
    private static Optional<String> store(FleetKey key, Member machine, Console console) {
        try {
            key.remove(machine.id(), console);
            console.note(machine.name() + " is removed on this machine; waiting for the others");
            return Optional.empty();
        } catch (PeerException e) {
            if (e.code() != PeerException.Code.STORAGE) {
                throw e;
            }
            console.note("the removal cannot be stored here (" + e.getMessage() + "); passing it on to the others");
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /** A removed machine can be named again, to wait for its confirmations. */
    private Member find(String text, Membership fleet) {
        Optional<PeerId> contact =
                Contacts.readOrNone(shell().environment()).named(text).map(Ticket::peerId);
        String wanted = Contacts.isName(text) ? Contacts.checkedName(text) : text.strip();
        Predicate<Member> matches = one ->
                one.hasName(wanted) || one.id().toString().equals(wanted) || contact.equals(Optional.of(one.id()));
        List<Member> found =
                new ArrayList<>(fleet.members().stream().filter(matches).toList());
        fleet.removed().stream()
                .filter(matches.and(one -> !fleet.unconfirmed(one.id()).isEmpty()))
                .forEach(found::add);
        if (found.size() > 1) {
            throw usage(text + " names several machines; give one of these peer ids: "
                    + found.stream()
                            .map(one -> one.id() + (one.removed() ? " (already removed)" : ""))
                            .collect(Collectors.joining(", ")));
        }
        return found.stream()
                .findFirst()
                .or(() -> fleet.removed().stream().filter(matches).findFirst())
                .orElseThrow(() -> usage("the fleet has no machine \"" + text + "\"; its machines are "
                        + fleet.members().stream().map(Member::name).sorted().collect(Collectors.joining(", "))));
    }

    /** The profile's host spreads the removal. If there is none, this command opens one. */
    private RemovalProgress awaitConfirmations(
            Membership signed, PeerId removed, List<String> notAwaited, Console console) {
        HostSettings settings = new HostSettings();
        settings.describe(this);
        TunnelHostOptions network = TunnelHostOptions.of(
                bootstrap.addresses(), List.of(), /* mdns= */ false, /* privateAddresses= */ false);
        try (ProfileSession session = new ProfileSession(this, console, settings, network, RunningCommand.Rank.SHORT)) {
            session.connect();
            long beganNs = System.nanoTime();
            while (true) {
                RemovalProgress progress = session.currentHost().spreadRemoval(signed, removed);
                if (notAwaited.containsAll(progress.unconfirmed())
                        || Duration.ofNanos(System.nanoTime() - beganNs).compareTo(timeout) >= 0) {
                    return progress;
                }
                session.stop().within(POLL_INTERVAL);
                session.stop().check();
            }
        }
    }

    record RemovalEvent(
            String name, String peerId, List<String> unconfirmed, List<String> confirmed, List<String> seeds)
            implements JsonEvent {}
}

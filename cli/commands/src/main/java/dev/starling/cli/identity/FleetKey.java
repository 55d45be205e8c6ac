package dev.starling.cli.identity;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.profile.FleetBootstrap;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.KeyFormat;
import dev.starling.internal.store.state.KeyFile;
import dev.starling.node.fleet.FleetState;
import dev.starling.node.fleet.Member;
import dev.starling.node.fleet.Membership;
import dev.starling.node.profile.FleetBackup;
import dev.starling.node.profile.FleetFile;
import dev.starling.node.profile.ProfileFiles;
import dev.starling.node.profile.UserFolders;
import dev.starling.peer.PeerException;
import dev.starling.reach.Ticket;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** The fleet key on this machine, and the changes that it signs. */
record FleetKey(FleetFile file, Identity key, PeerId self) {
    /** Reads the key, or says on which machine to run the command. */
    static FleetKey require(Shell shell) {
        FleetFile file = new FleetFile(UserFolders.required(shell.environment()));
        FleetState state = file.read();
        if (state.active().isEmpty() && ProfileFiles.mayExist(file.keyPath())) {
            throw new CommandFailed("this machine has a fleet key, but is in no fleet; " + restoreAdvice(file));
        }
        Membership fleet = activeIn(state);
        Optional<Identity> key =
                Optional.of(file.keyPath()).filter(ProfileFiles::mayExist).map(path -> KeyFile.read(path, false));
        if (key.filter(found -> found.publicKey().equals(fleet.fleet())).isEmpty()) {
            String holders = state.others().stream()
                    .filter(Member::heldKey)
                    .map(Member::name)
                    .collect(Collectors.joining(" or "));
            throw new CommandFailed((key.isEmpty()
                            ? "this machine does not have the fleet key; "
                            : "this machine's fleet key belongs to another fleet; ")
                    + (holders.isEmpty() ? "" : "run this command on " + holders + ", or ")
                    + "copy the key's backup to " + file.keyPath());
        }
        return new FleetKey(file, key.orElseThrow(), state.self().orElseThrow());
    }

    static String restoreAdvice(FleetFile file) {
        return "to join that key's fleet, run 'starling fleet join --restore FILE --name NAME' with the file "
                + file.keyPath();
    }

    /**
     * Makes this machine's new seeds those of the fleet if it has the key, and otherwise says where the fleet overrides them.
     *
     * @param responsive the new seeds that have just responded
     */
    static void shareSeeds(
            Shell shell, Console console, List<String> before, List<String> after, List<Multiaddr> responsive) {
        FleetFile file = new FleetFile(UserFolders.required(shell.environment()));
        List<Multiaddr> seeds = FleetBootstrap.seedsIn(after);
        try {
            FleetState state = file.read();
            if (state.active().isEmpty() || seeds.isEmpty()) {
                return;
            }
            if (ProfileFiles.mayExist(file.keyPath())) {
                if (!state.seeds().canReplace(FleetBootstrap.seedsIn(before), seeds, responsive)) {
                    console.note(
                            "the fleet's other machines keep their seeds, because they might not reach the new ones;"
                                    + " run this command again with a seed that responds, and that is as public as the earlier ones");
                    return;
                }
                FleetKey key = require(shell);
                key.change(
                        known -> known.merge(
                                activeIn(known).replaceSeeds(key.key, key.self, FleetBootstrap.seedsIn(before), seeds)),
                        console);
                console.note(
                        "the fleet's other machines will use these seeds too; back up " + file.keyPath() + " again");
            } else if (seeds.stream().anyMatch(state.seeds()::isRetired)) {
                console.note(
                        "the fleet has retired this seed; to use it again, run this command on the machine with the fleet key");
            }
        } catch (PeerException | CommandFailed e) {
            console.note("the fleet's seeds stay as they are: " + e.getMessage());
        }
    }

    static Membership activeIn(FleetState state) {
        return state.active()
                .orElseThrow(() ->
                        new CommandFailed("this machine is in no fleet; create one with 'starling fleet create NAME'"));
    }

    /** Writes a new key. An earlier one is kept under another name, because it may be the only copy. */
    static Identity create(Shell shell, FleetFile file, Console console) {
        Identity key = Identity.generate(new SecureRandom());
        install(file.keyPath(), "fleet", key, console);
        return key;
    }

    /** Writes a key. A different one that is in its place moves to a file whose name begins with the prefix. */
    static void install(Path path, String prefix, Identity key, Console console) {

        boolean exists = ProfileFiles.mayExist(path);
        Identity earlier = exists ? KeyFile.read(path, true) : key;
        if (!earlier.peerId().equals(key.peerId())) {
            Path copy = path.resolveSibling(prefix + "-" + earlier.peerId() + ".key");
            KeyFile.write(copy, earlier, KeyFormat.IDENTITY, /* replace= */ true);
            console.note("the key of the earlier " + prefix + " is now " + copy);
        }
        KeyFile.write(path, key, KeyFormat.IDENTITY, /* replace= */ exists);
    }

    /** Stores a change, and names the resulting members in the key's file. */
    Membership change(UnaryOperator<FleetState> change, Console console) {
        Membership next = activeIn(file.update(change));
        try {
            FleetBackup.write(file.keyPath(), key, next);
        } catch (PeerException e) {
            console.note(e.getMessage() + "; that file does not name the present members");
        }
        return next;
    }

    Membership add(String name, Ticket machine, Console console) {
        return change(state -> state.add(key, name, machine), console);
    }

    void remove(PeerId machine, Console console) {
        change(state -> without(machine, state), console);
    }

    /** Returns the state after a removal, and does not store it. */
    FleetState without(PeerId machine, FleetState state) {
        return state.merge(activeIn(state).remove(key, self, machine));
    }
}

package dev.starling.cli.identity;

import dev.starling.cli.frame.CommandEnvironment;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Shell;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.identity.KeyFormat;
import dev.starling.node.fleet.FleetState;
import dev.starling.node.fleet.Member;
import dev.starling.node.fleet.Membership;
import dev.starling.node.profile.FleetFile;
import dev.starling.node.profile.ProfileFiles;
import dev.starling.node.profile.UserFolders;
import dev.starling.reach.Ticket;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.stream.Collectors;

/** The fleet key on this machine, and the changes that it signs. */
record FleetKey(FleetFile file, Identity key, PeerId self) {
    /** Reads the key, or says on which machine to run the command. */
    static FleetKey require(Shell shell) {
        FleetFile file = new FleetFile(UserFolders.required(shell.environment()));
        FleetState state = file.read();
        Membership fleet = activeIn(state);
        Optional<Identity> key = Optional.of(file.keyPath())
                .filter(ProfileFiles::mayExist)
                .map(path -> shell.worlds().keys().read(path, false));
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

    static Membership activeIn(FleetState state) {
        return state.active()
                .orElseThrow(() ->
                        new CommandFailed("this machine is in no fleet; create one with 'starling fleet create NAME'"));
    }

    /** Writes a new key. An earlier one is kept under another name, because it may be the only copy. */
    static Identity create(Shell shell, FleetFile file, Console console) {
        CommandEnvironment.Keys keys = shell.worlds().keys();
        boolean exists = ProfileFiles.mayExist(file.keyPath());
        if (exists) {
            Identity earlier = keys.read(file.keyPath(), true);
            Path copy = file.keyPath().resolveSibling("fleet-" + earlier.peerId() + ".key");
            keys.write(copy, earlier, KeyFormat.IDENTITY, /* replace= */ true);
            console.note("the key of the earlier fleet is now " + copy);
        }
        Identity key = Identity.generate(new SecureRandom());
        keys.write(file.keyPath(), key, KeyFormat.IDENTITY, /* replace= */ exists);
        return key;
    }

    Membership add(String name, Ticket machine) {
        return activeIn(file.update(state -> state.add(key, name, machine)));
    }

    void remove(PeerId machine) {
        file.update(state -> state.merge(activeIn(state).remove(key, self, machine)));
    }
}

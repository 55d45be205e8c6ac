package dev.starling.cli.session;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Shell;
import dev.starling.core.Bytes;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.store.state.KeyFile;
import dev.starling.node.profile.ProfileFiles;
import dev.starling.node.profile.RunningCommands;
import dev.starling.node.profile.SeedFolder;
import dev.starling.node.profile.UserFolders;
import dev.starling.peer.PeerException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds the identity of {@code starling init} for a command. */
public final class ProfileIdentity {
    private ProfileIdentity() {}

    /** Reads the profile's identity, or returns empty if {@code init} has not run. */
    public static Optional<Identity> stored(Shell shell) {
        return UserFolders.of(shell.environment())
                .filter(UserFolders::hasIdentity)
                .map(UserFolders::owned)
                .map(ProfileIdentity::read);
    }

    /** Reads the key of a profile that has an identity, or throws with {@code STORAGE}. */
    public static Identity read(UserFolders folders) {
        if (!ProfileFiles.mayExist(folders.identityFile())) {
            throw folders.lostIdentity();
        }
        Identity identity = KeyFile.read(folders.identityFile(), false);
        folders.recordIdentity(identity.peerId());
        return identity;
    }

    /**
     * Returns a seed's identity, or empty if it has neither the derived one nor a folder in the profile.
     *
     * @param derived whether the seed has {@linkplain #claim claimed} the identity that derives from the profile's
     */
    static Optional<Identity> ofSeed(
            Shell shell, Console console, @Nullable SeedFolder folder, @Nullable Path key, boolean derived) {
        if (derived) {
            Identity identity = derive(read(UserFolders.required(shell.environment())), "seed");
            if (folder != null) {
                folder.continueAs(identity.peerId());
            }
            return Optional.of(identity);
        }
        if (folder == null) {
            return Optional.empty();
        }
        if (key == null) {
            return Optional.of(inFolder(shell, console, folder));
        }
        Identity identity = KeyFile.read(key, false);
        folder.recordExternalIdentity(identity.peerId());
        return Optional.of(identity);
    }

    /** Returns the identity in a seed's folder. An earlier run without one may have had the identity that derives from the profile's. */
    private static Identity inFolder(Shell shell, Console console, SeedFolder folder) {
        boolean wasDerivable = !folder.hasIdentity()
                && UserFolders.required(shell.environment()).hasIdentity();
        Identity identity;
        try {
            identity = folder.identity();
        } catch (PeerException unavailable) {
            if (!wasDerivable) {
                throw unavailable;
            }
            throw new CommandFailed(
                    "another running seed has the identity that derives from your profile's. If that belongs to this"
                            + " seed, stop the other one and give it --state DIR. Otherwise, "
                            + unavailable.getMessage());
        }
        if (wasDerivable) {
            console.note("another seed has the identity that derives from your profile's, so this one is "
                    + identity.peerId() + " from now on; its key is in " + folder.path());
        }
        return identity;
    }

    /** Derives the lasting identity of a role whose peer must be reachable beside the profile's host. */
    static Identity derive(Identity profile, String role) {
        byte[] label = Bytes.utf8("starling " + role + " identity").toArray();
        return Identity.ofSeed(Bytes.wrap(Hashes.hmacSha256(profile.seed().toArray(), label)));
    }

    /** Returns the exclusive right to the identity of a role, or null. */
    static @Nullable RunningCommands claim(Shell shell, Console console, String role) {
        Optional<UserFolders> folders = UserFolders.of(shell.environment())
                .filter(UserFolders::hasIdentity)
                .map(UserFolders::owned);
        try {
            return folders.map(RunningCommands::new)
                    .filter(running -> running.claim(role))
                    .orElse(null);
        } catch (PeerException readOnly) {
            console.note(readOnly.getMessage()
                    + "; this run has a temporary identity, because another process may be using the profile's");
            return null;
        }
    }
}

package dev.starling.cli.session;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Shell;
import dev.starling.core.Bytes;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.node.profile.ProfileFiles;
import dev.starling.node.profile.RunningCommands;
import dev.starling.node.profile.UserFolders;
import dev.starling.peer.PeerException;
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
                .map(folders -> read(shell, folders));
    }

    /** Reads the key of a profile that has an identity, or throws with {@code STORAGE}. */
    public static Identity read(Shell shell, UserFolders folders) {
        if (!ProfileFiles.mayExist(folders.identityFile())) {
            throw folders.lostIdentity();
        }
        Identity identity = shell.worlds().keys().read(folders.identityFile(), false);
        folders.recordIdentity(identity.peerId());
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

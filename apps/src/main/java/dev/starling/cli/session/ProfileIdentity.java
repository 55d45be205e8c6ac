package dev.starling.cli.session;

import dev.starling.cli.frame.Shell;
import dev.starling.identity.Identity;
import dev.starling.node.profile.UserFolders;
import java.util.Optional;

/** Finds the identity of {@code starling init} for a command. */
public final class ProfileIdentity {
    private ProfileIdentity() {}

    /** Reads the profile's identity, or returns empty if {@code init} has not run. */
    public static Optional<Identity> stored(Shell shell) {
        return UserFolders.of(shell.environment())
                .filter(UserFolders::hasIdentity)
                .map(folders -> shell.worlds().keys().read(folders.identityFile(), false));
    }
}

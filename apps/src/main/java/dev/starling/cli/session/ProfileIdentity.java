package dev.starling.cli.session;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Shell;
import dev.starling.identity.Identity;
import dev.starling.node.profile.IdentityUse;
import dev.starling.node.profile.SharedIdentity;
import dev.starling.node.profile.UserFolders;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds the identity of {@code starling init} for a command. */
public final class ProfileIdentity {
    private ProfileIdentity() {}

    /** Reads the profile's identity, or returns empty if {@code init} has not run. */
    public static Optional<Identity> stored(Shell shell) {
        return UserFolders.of(shell.environment())
                .filter(UserFolders::hasIdentity)
                .map(folders -> shell.worlds().keys().read(folders.identityFile(), false));
    }

    /** Returns this process's share, or null if it must use another identity. */
    static @Nullable SharedIdentity acquire(Shell shell, Console console, HostSettings settings) {
        Identity identity =
                settings.use() == IdentityUse.NONE ? null : stored(shell).orElse(null);
        return identity == null
                ? null
                : SharedIdentity.acquire(
                        UserFolders.required(shell.environment()),
                        identity,
                        new SharedIdentity.Request(settings.use(), settings.bootstrap(), settings.dialed()),
                        console::note);
    }
}

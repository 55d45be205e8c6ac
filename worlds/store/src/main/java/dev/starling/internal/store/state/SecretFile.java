package dev.starling.internal.store.state;

import dev.starling.internal.host.platform.CommandShell;
import dev.starling.internal.store.disk.FileOwner;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/** Checks that only its owner can read a private key. */
public final class SecretFile {
    private static final Set<PosixFilePermission> OWNER =
            Set.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE);

    private SecretFile() {}

    /**
     * Checks a file's owner and permissions.
     *
     * @throws PeerException with STORAGE, and the command that fixes it, if other users have access or another user
     *     owns the file
     */
    public static void requirePrivate(Path file) throws IOException {
        if (!Files.getFileStore(file).supportsFileAttributeView("posix")) {
            return;
        }
        FileOwner owner = FileOwner.of(file);
        if (!owner.isMe()) {
            throw refused(
                    file,
                    "belongs to " + owner.name() + ", not to you",
                    "chown \"$USER\" " + CommandShell.POSIX.quote(file.toString()));
        }
        Set<PosixFilePermission> mode = Files.getPosixFilePermissions(file);
        if (!OWNER.containsAll(mode)) {
            throw refused(
                    file,
                    "can be used by others (mode " + PosixFilePermissions.toString(mode) + ")",
                    "chmod 600 " + CommandShell.POSIX.quote(file.toString()));
        }
    }

    private static PeerException refused(Path file, String why, String command) {
        return new PeerException(
                PeerException.Code.STORAGE,
                "the secret key " + file + " " + why + "; generate a new key if it may have been exposed, or else run: "
                        + command);
    }
}

package dev.starling.node.profile;

import dev.starling.internal.store.disk.FileOwner;
import dev.starling.internal.store.disk.OwnerOnly;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Keeps a run under sudo from leaving files that lock the user out, and explains such files. */
final class ProfileOwner {
    private ProfileOwner() {}

    /** Throws with {@code STORAGE} if this process runs as root in another user's profile. */
    static void requireNoSudo(UserFolders folders) {
        Path witness = folders.identityFile();
        // A new profile belongs to the owner of the home folder. STARLING_HOME may name a container's volume instead.
        if (!folders.config().equals(folders.data())) {
            witness = nearestExisting(witness);
        }
        Optional<String> owner = otherOwner(witness);
        if (owner.isPresent() && amRoot()) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    witness + " belongs to " + owner.get()
                            + ", whom files of root would lock out of this profile; run this" + " without sudo, or set "
                            + UserFolders.HOME_VARIABLE + " to a folder for root's own profile");
        }
    }

    /** Returns the owner and the repair, if another user's file or folder makes a path unwritable. */
    static Optional<String> obstacle(Path path) {
        Path existing = nearestExisting(path);
        return otherOwner(existing)
                .filter(_ -> !Files.isWritable(existing))
                .map(owner -> existing + " belongs to " + owner
                        + ", as after a run with sudo; to repair that, run: sudo chown -R \"$USER\" '"
                        + existing.toString().replace("'", "'\\''") + "'");
    }

    private static Path nearestExisting(Path path) {
        Path parent = path.getParent();
        return parent == null || Files.exists(path) ? path : nearestExisting(parent);
    }

    private static Optional<String> otherOwner(Path path) {
        try {
            return OwnerOnly.isPosix(path)
                    ? Optional.of(FileOwner.of(path))
                            .filter(owner -> !owner.isMe())
                            .map(FileOwner::name)
                    : Optional.empty();
        } catch (IOException missingOrUnknown) {
            return Optional.empty();
        }
    }

    private static boolean amRoot() {
        try {
            return FileOwner.amRoot();
        } catch (IOException userWithoutName) {
            return false;
        }
    }
}

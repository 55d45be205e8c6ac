package dev.starling.node.profile;

import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.FileSync;
import dev.starling.internal.store.disk.LockedFile;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Distinguishes an optional file of the profile that does not exist from one that cannot be read, whose settings must not be ignored. */
public final class ProfileFiles {
    private ProfileFiles() {}

    /**
     * Returns false only if the user certainly has no such file. After an I/O error, behind a broken link, and in a folder of the user
     * that cannot be searched, it returns true, so that the read that follows reports the problem.
     */
    public static boolean mayExist(Path file) {
        try {
            Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            return true;
        } catch (IOException e) {
            Path folder = file.toAbsolutePath().getParent();
            Path visible = folder;
            while (visible != null && !Files.exists(visible, LinkOption.NOFOLLOW_LINKS)) {
                visible = visible.getParent();
            }
            if (visible == null || !Files.exists(visible)) {
                return true;
            }
            if (e instanceof AccessDeniedException) {
                // After su, and in some containers, HOME names the private folder of another user.
                return visible.equals(folder) || !belongsToAnotherUser(visible);
            }
            // Service accounts may have HOME=/dev/null.
            return !(e instanceof NoSuchFileException) && Files.isDirectory(visible);
        }
    }

    /** A value that changes with a file. */
    record Version(@Nullable Object key, FileTime modified, long bytes) {}

    /** Returns empty if the file is missing. This needs no file descriptor, so it works during a shortage. */
    static Optional<Version> version(Path file) {
        try {
            BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
            return Optional.of(new Version(attributes.fileKey(), attributes.lastModifiedTime(), attributes.size()));
        } catch (IOException missingOrUnknown) {
            return Optional.empty();
        }
    }

    /** Returns a value that changes when a file is deleted or replaced. */
    static Optional<Object> identity(Path file) {
        return version(file).map(version -> Objects.requireNonNullElse(version.key(), file));
    }

    /** Locks a file of the profile, or returns empty if it is locked already. A failure, as on NFS without a lock service, says what to do. */
    public static Optional<LockedFile> tryLock(Path file) throws IOException {
        try {
            return LockedFile.tryLock(file, LockedFile.Option.OWNER_ONLY);
        } catch (LockedFile.NoLocksException e) {
            throw new IOException(
                    e.getMessage() + "; move the profile to a folder on a local disk, and set "
                            + UserFolders.HOME_VARIABLE + " to it",
                    e);
        }
    }

    private static boolean belongsToAnotherUser(Path folder) {
        try {
            return !Files.getOwner(folder).getName().equals(System.getProperty("user.name"));
        } catch (IOException unknown) {
            return false;
        }
    }

    /** Syncs a folder before a change may find itself done, because an earlier attempt can have failed between its rename and its sync. */
    static void syncEarlierAttempts(Path folder) {
        try {
            FileSync.folder(folder);
        } catch (IOException e) {
            throw new PeerException(
                    PeerException.Code.STORAGE, "cannot sync " + folder + ": " + FileProblems.text(e), e);
        }
    }
}

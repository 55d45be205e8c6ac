package dev.starling.internal.transfer.disk;

import dev.starling.internal.store.disk.OwnerOnly;
import dev.starling.internal.store.disk.TemporaryPath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.Set;

/** Applies a sender's POSIX permissions, less the receiver's umask. Does nothing on a file system that has no permissions. */
public final class FilePermissions {
    /** Leaves every file with its default permissions. */
    static final FilePermissions NONE = new FilePermissions(0);

    private static final int ALL = 0777;
    private static final int OWNER = 0700;
    private static final int OWNER_READ_WRITE = 0600;
    private static final int SET_GROUP_ID = 02000;

    private final int allowed;

    private FilePermissions(int allowed) {
        this.allowed = allowed;
    }

    /** Java cannot read the umask, so this creates a file with all permissions in the folder and sees which of them remain. */
    static FilePermissions in(Path folder) throws IOException {
        if (!OwnerOnly.isPosix(folder)) {
            return NONE;
        }
        try (TemporaryPath temporary = TemporaryPath.in(folder)) {
            Path probe = Files.createFile(temporary.path(), PosixFilePermissions.asFileAttribute(permissions(ALL)));
            int allowed = of(probe);
            return isChangeable(probe) ? new FilePermissions(allowed) : NONE;
        }
    }

    /** FAT and some network file systems refuse every change of permissions. */
    private static boolean isChangeable(Path file) {
        try {
            Files.setPosixFilePermissions(file, permissions(OWNER_READ_WRITE));
            return true;
        } catch (IOException refused) {
            return false;
        }
    }

    /** Returns the nine permission bits of a file, or 0 if its file system has none. */
    public static int of(Path file) throws IOException {
        return OwnerOnly.isPosix(file) ? bits(Files.getPosixFilePermissions(file)) : 0;
    }

    static int bits(Set<PosixFilePermission> permissions) {
        int mode = 0;
        for (PosixFilePermission one : PosixFilePermission.values()) {
            mode |= permissions.contains(one) ? bit(one) : 0;
        }
        return mode;
    }

    private static int bit(PosixFilePermission permission) {
        return switch (permission) {
            case OWNER_READ -> 0400;
            case OWNER_WRITE -> 0200;
            case OWNER_EXECUTE -> 0100;
            case GROUP_READ -> 040;
            case GROUP_WRITE -> 020;
            case GROUP_EXECUTE -> 010;
            case OTHERS_READ -> 04;
            case OTHERS_WRITE -> 02;
            case OTHERS_EXECUTE -> 01;
        };
    }

    private static Set<PosixFilePermission> permissions(int mode) {
        Set<PosixFilePermission> permissions = EnumSet.noneOf(PosixFilePermission.class);
        for (PosixFilePermission one : PosixFilePermission.values()) {
            if ((mode & bit(one)) != 0) {
                permissions.add(one);
            }
        }
        return permissions;
    }

    /** Returns the attributes with which only the owner can open a new file. */
    FileAttribute<?>[] privateFile() {
        return allowed == 0
                ? new FileAttribute<?>[0]
                : new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(permissions(OWNER_READ_WRITE))};
    }

    /**
     * Creates a folder that only the owner can enter, unless it exists. It inherits its parent's setgid bit, which the kernel would
     * clear at a change of the mode if the user is not in the group. A private parent makes even the final change unnecessary.
     */
    void createPrivateFolder(Path folder) throws IOException {
        Path parent = folder.resolveSibling(".");
        if (allowed == 0 || (passesOnGroup(parent) && of(parent) == OWNER)) {
            Files.createDirectories(folder);
        } else {
            Files.createDirectories(folder, OwnerOnly.folder(folder));
            makePrivate(folder);
        }
    }

    private static boolean passesOnGroup(Path folder) throws IOException {
        return folder.getFileSystem().supportedFileAttributeViews().contains("unix")
                && Files.isDirectory(folder)
                && Files.getAttribute(folder, "unix:mode") instanceof Integer mode
                && (mode & SET_GROUP_ID) != 0;
    }

    /** Restricts an existing file or folder to its owner. */
    void makePrivate(Path path) throws IOException {
        if (Files.isDirectory(path)) {
            setOnFolder(path, OWNER);
        } else {
            set(path, OWNER_READ_WRITE);
        }
    }

    /**
     * Sets the permissions of a file.
     *
     * @param mode the sender's permissions, or 0 if they are unknown
     */
    void applyToFile(Path file, int mode) throws IOException {
        if (mode != 0) {
            set(file, mode & allowed);
        }
    }

    /**
     * Sets the permissions of a folder. The owner keeps full access.
     *
     * @param mode the sender's permissions, or 0 for the default
     */
    void applyToFolder(Path folder, int mode) throws IOException {
        setOnFolder(folder, ((mode == 0 ? ALL : mode) & allowed) | OWNER);
    }

    private void setOnFolder(Path folder, int mode) throws IOException {
        if (allowed == 0 || !passesOnGroup(folder)) {
            set(folder, mode);
        } else if (of(folder) != mode) {
            Files.setAttribute(folder, "unix:mode", mode | SET_GROUP_ID);
        }
    }

    private void set(Path path, int mode) throws IOException {
        if (allowed != 0) {
            Files.setPosixFilePermissions(path, permissions(mode));
        }
    }

    /**
     * Returns the mode for a listing, in which the time 0 counts only beside a mode. On a file system without permissions,
     * such a file gets the mode that leaves the choice to the receiver's umask.
     */
    static int listed(Path file, long modifiedMs) throws IOException {
        int mode = of(file);
        if (mode != 0 || modifiedMs != 0) {
            return mode;
        }
        return Files.isDirectory(file) ? 0777 : 0666;
    }
}

package dev.starling.internal.simulator.disk;

import java.nio.channels.FileLock;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** A file, a folder or a symbolic link. Permissions are stored, but not enforced. */
final class Inode {
    enum Type {
        FILE,
        FOLDER,
        LINK
    }

    final long number;
    final Type type;
    final FileData data = new FileData();
    final SortedMap<String, Inode> entries = new TreeMap<>();
    final List<FileLock> locks = new ArrayList<>(0);
    String linkTarget = "";
    Set<PosixFilePermission> permissions;
    FileTime modified;

    /** The position in the journal up to which a sync of this inode commits: a file's creation, or a folder's last change. */
    long journalPosition;

    Inode(long number, Type type, FileTime created) {
        this.number = number;
        this.type = type;
        modified = created;
        permissions = PosixFilePermissions.fromString(type == Type.FILE ? "rw-r--r--" : "rwxr-xr-x");
    }

    /** Visits this inode and all below it, each with its name in its folder. */
    void walk(String name, BiConsumer<String, Inode> visitor) {
        visitor.accept(name, this);
        entries.forEach((entryName, entry) -> entry.walk(entryName, visitor));
    }
}

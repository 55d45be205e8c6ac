package dev.starling.internal.simulator.disk;

import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The attributes of a path on a simulated disk. All files belong to one user, and have only a modification time. */
record DiskAttributeView(DiskProvider provider, Path path, boolean followLinks) implements PosixFileAttributeView {
    static final Set<String> NAMES = Set.of("basic", "owner", "posix");

    private record User(String getName) implements GroupPrincipal {}

    private record Snapshot(
            Inode.Type type, Object fileKey, long size, FileTime lastModifiedTime, Set<PosixFilePermission> permissions)
            implements PosixFileAttributes {

        @Override
        public UserPrincipal owner() {
            return group();
        }

        @Override
        public GroupPrincipal group() {
            return new User("simulated");
        }

        @Override
        public FileTime lastAccessTime() {
            return lastModifiedTime;
        }

        @Override
        public FileTime creationTime() {
            return lastModifiedTime;
        }

        @Override
        public boolean isRegularFile() {
            return type == Inode.Type.FILE;
        }

        @Override
        public boolean isDirectory() {
            return type == Inode.Type.FOLDER;
        }

        @Override
        public boolean isSymbolicLink() {
            return type == Inode.Type.LINK;
        }

        @Override
        public boolean isOther() {
            return false;
        }
    }

    @Override
    public String name() {
        return "posix";
    }

    @Override
    public PosixFileAttributes readAttributes() throws IOException {
        Inode inode = provider.inode(path, followLinks);
        return new Snapshot(
                inode.type, inode.number, inode.data.size(), inode.modified, new TreeSet<>(inode.permissions));
    }

    @Override
    public void setTimes(@Nullable FileTime modified, @Nullable FileTime accessed, @Nullable FileTime created)
            throws IOException {
        if (modified != null) {
            provider.inodeToChange(path, followLinks).modified = modified;
        }
    }

    @Override
    public void setPermissions(Set<PosixFilePermission> permissions) throws IOException {
        provider.inodeToChange(path, followLinks).permissions = Set.copyOf(permissions);
    }

    @Override
    public UserPrincipal getOwner() throws IOException {
        return readAttributes().owner();
    }

    @Override
    public void setOwner(UserPrincipal owner) {
        throw Disk.unsupported("users");
    }

    @Override
    public void setGroup(GroupPrincipal group) {
        throw Disk.unsupported("groups");
    }

    /** Reads attributes by name, as in {@code posix:size,permissions}. */
    Map<String, Object> read(String attributes) throws IOException {
        List<String> wanted = List.of(withoutView(attributes).split(",", -1));
        PosixFileAttributes file = readAttributes();
        Map<String, Object> all = new TreeMap<>();
        all.put("size", file.size());
        all.put("fileKey", file.fileKey());
        all.put("lastModifiedTime", file.lastModifiedTime());
        all.put("lastAccessTime", file.lastAccessTime());
        all.put("creationTime", file.creationTime());
        all.put("isRegularFile", file.isRegularFile());
        all.put("isDirectory", file.isDirectory());
        all.put("isSymbolicLink", file.isSymbolicLink());
        all.put("isOther", file.isOther());
        all.put("permissions", file.permissions());
        all.put("owner", file.owner());
        all.put("group", file.group());

        if (!wanted.contains("*")) {
            if (!all.keySet().containsAll(wanted)) {
                throw new IllegalArgumentException(
                        "unknown attribute in " + attributes + "; use one of " + all.keySet());
            }
            all.keySet().retainAll(wanted);
        }
        return all;
    }

    static void set(Inode inode, String attribute, Object value) {
        switch (withoutView(attribute)) {
            case "lastModifiedTime" -> inode.modified = (FileTime) value;
            case "permissions" ->
                inode.permissions = ((Set<?>) value)
                        .stream().map(PosixFilePermission.class::cast).collect(Collectors.toSet());
            default -> throw Disk.unsupported("setting " + attribute);
        }
    }

    private static String withoutView(String attributes) {
        int colon = attributes.indexOf(':');
        if (colon >= 0 && !NAMES.contains(attributes.substring(0, colon))) {
            throw Disk.unsupported("the attributes " + attributes);
        }
        return attributes.substring(colon + 1);
    }
}

package dev.starling.internal.simulator.disk;

import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.NotLinkException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.spi.FileSystemProvider;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Resolves the paths of one simulated disk, and performs the operations of {@code Files} with the errors that Linux reports. */
final class DiskProvider extends FileSystemProvider {
    private static final int LINKS_MAX = 40;

    /** A name in a folder, with its inode if it exists. The root is its own folder. */
    private record Entry(
            Path path,
            Inode folder,
            List<String> realNames,
            @Nullable Inode inode) {
        String name() throws IOException {
            if (realNames.isEmpty()) {
                throw Disk.error(path, "Device or resource busy");
            }
            return realNames.getLast();
        }

        Inode existing() throws IOException {
            if (inode == null) {
                throw new NoSuchFileException(path.toString());
            }
            return inode;
        }
    }

    private final Disk disk;

    DiskProvider(Disk disk) {
        this.disk = disk;
    }

    private Entry find(Path path, boolean followLastLink) throws IOException {
        Deque<String> remaining = new ArrayDeque<>(DiskPath.of(path).names());
        List<Inode> trail = new ArrayList<>(List.of(disk.root));
        List<String> names = new ArrayList<>();
        int links = 0;
        while (!remaining.isEmpty()) {
            String name = remaining.removeFirst();
            Inode folder = trail.getLast();
            Inode next = folder.entries.get(name);
            if (folder.type != Inode.Type.FOLDER) {
                throw Disk.error(path, "Not a directory");
            } else if (name.equals(".") || name.equals("..")) {
                if (name.equals("..") && !names.isEmpty()) {
                    names.removeLast();
                    trail.removeLast();
                }
            } else if (next == null) {
                if (!remaining.isEmpty()) {
                    throw new NoSuchFileException(path.toString());
                }
                names.add(name);
                return new Entry(path, folder, names, null);
            } else if (next.type == Inode.Type.LINK && (followLastLink || !remaining.isEmpty())) {
                if (++links > LINKS_MAX) {
                    throw Disk.error(path, "Too many levels of symbolic links");
                }
                DiskPath target = DiskPath.of(path.getFileSystem().getPath(next.linkTarget));
                target.names().reversed().forEach(remaining::addFirst);
                if (target.absolute()) {
                    names.clear();
                    trail.subList(1, trail.size()).clear();
                }
            } else {
                names.add(name);
                trail.add(next);
            }
        }
        return new Entry(path, trail.get(Math.max(0, trail.size() - 2)), names, trail.getLast());
    }

    Inode inode(Path path, boolean followLinks) throws IOException {
        return find(path, followLinks).existing();
    }

    Inode inodeToChange(Path path, boolean followLinks) throws IOException {
        disk.beginChange(path);
        return inode(path, followLinks);
    }

    List<String> realNames(Path path, LinkOption... options) throws IOException {
        Entry entry = find(path, options.length == 0);
        entry.existing();
        return entry.realNames();
    }

    private Inode create(Entry entry, Inode inode, FileAttribute<?>... attributes) throws IOException {
        if (entry.inode() != null) {
            throw new FileAlreadyExistsException(entry.path().toString());
        }
        for (FileAttribute<?> attribute : attributes) {
            DiskAttributeView.set(inode, attribute.name(), attribute.value());
        }
        disk.beginChange(entry.path());
        disk.requireSpace(entry.path());
        disk.setEntry(entry.folder(), entry.name(), inode);
        return inode;
    }

    @Override
    public FileChannel newFileChannel(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
            throws IOException {
        boolean writes = DiskChannel.writes(options);
        boolean exclusive = writes && options.contains(StandardOpenOption.CREATE_NEW);
        Entry entry = find(path, !exclusive && !options.contains(LinkOption.NOFOLLOW_LINKS));
        boolean creates = exclusive || (writes && entry.inode() == null && options.contains(StandardOpenOption.CREATE));
        Inode inode = creates ? create(entry, disk.newInode(Inode.Type.FILE), attributes) : entry.existing();
        if (inode.type == Inode.Type.LINK) {
            throw Disk.error(path, "Too many levels of symbolic links");
        }
        if (writes && inode.type == Inode.Type.FOLDER) {
            throw Disk.error(path, "Is a directory");
        }
        if (writes && options.contains(StandardOpenOption.TRUNCATE_EXISTING)) {
            disk.truncate(path, inode, 0);
        }
        if (options.contains(StandardOpenOption.DELETE_ON_CLOSE)) {
            delete(path);
        }
        return new DiskChannel(disk, path, inode, Set.copyOf(options));
    }

    @Override
    public SeekableByteChannel newByteChannel(
            Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes) throws IOException {
        return newFileChannel(path, options, attributes);
    }

    @Override
    public DirectoryStream<Path> newDirectoryStream(Path path, DirectoryStream.Filter<? super Path> filter)
            throws IOException {
        Inode folder = inode(path, true);
        if (folder.type != Inode.Type.FOLDER) {
            throw new NotDirectoryException(path.toString());
        }
        disk.beginRead(path);
        List<Path> accepted = new ArrayList<>();
        for (String name : List.copyOf(folder.entries.keySet())) {
            if (filter.accept(path.resolve(name))) {
                accepted.add(path.resolve(name));
            }
        }
        return new DirectoryStream<>() {
            @Override
            public Iterator<Path> iterator() {
                return accepted.iterator();
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void createDirectory(Path path, FileAttribute<?>... attributes) throws IOException {
        create(find(path, false), disk.newInode(Inode.Type.FOLDER), attributes);
    }

    @Override
    public void createSymbolicLink(Path link, Path target, FileAttribute<?>... attributes) throws IOException {
        create(find(link, false), disk.newInode(Inode.Type.LINK), attributes).linkTarget = target.toString();
    }

    @Override
    public void createLink(Path link, Path existing) throws IOException {
        if (!link.getFileSystem().equals(existing.getFileSystem())
                || inode(existing, false).type == Inode.Type.FOLDER) {
            throw Disk.error(link, "Operation not permitted");
        }
        create(find(link, false), inode(existing, false));
    }

    @Override
    public Path readSymbolicLink(Path link) throws IOException {
        Inode inode = inode(link, false);
        if (inode.type != Inode.Type.LINK) {
            throw new NotLinkException(link.toString());
        }
        return link.getFileSystem().getPath(inode.linkTarget);
    }

    @Override
    public void delete(Path path) throws IOException {
        Entry entry = find(path, false);
        if (!entry.existing().entries.isEmpty()) {
            throw new DirectoryNotEmptyException(path.toString());
        }
        disk.beginChange(path);
        disk.setEntry(entry.folder(), entry.name(), null);
    }

    @Override
    public void copy(Path source, Path target, CopyOption... options) throws IOException {
        List<CopyOption> given = List.of(options);
        Inode original = inode(source, !given.contains(LinkOption.NOFOLLOW_LINKS));
        if (original.equals(find(target, false).inode())) {
            return;
        }
        if (given.contains(StandardCopyOption.REPLACE_EXISTING)) {
            deleteIfExists(target);
        }
        Inode copy = create(find(target, false), disk.newInode(original.type));
        copy.linkTarget = original.linkTarget;
        copy.permissions = original.permissions;
        if (original.type == Inode.Type.FILE) {
            Files.write(target, Files.readAllBytes(source));
        }
        if (given.contains(StandardCopyOption.COPY_ATTRIBUTES)) {
            copy.modified = original.modified;
        }
    }

    @Override
    public void move(Path source, Path target, CopyOption... options) throws IOException {
        Entry from = find(source, false);
        Entry to = find(target, false);
        Inode replaced = to.inode();
        boolean atomic = List.of(options).contains(StandardCopyOption.ATOMIC_MOVE);
        if (from.existing().equals(replaced)) {
            return;
        }
        if (replaced != null) {
            if (!atomic && !List.of(options).contains(StandardCopyOption.REPLACE_EXISTING)) {
                throw new FileAlreadyExistsException(target.toString());
            }
            if (atomic && (replaced.type == Inode.Type.FOLDER) != (from.existing().type == Inode.Type.FOLDER)) {
                throw Disk.error(target, replaced.type == Inode.Type.FOLDER ? "Is a directory" : "Not a directory");
            }
            if (!replaced.entries.isEmpty()) {
                throw new DirectoryNotEmptyException(target.toString());
            }
        }
        if (Collections.indexOfSubList(to.realNames(), from.realNames()) == 0) {
            throw Disk.error(target, "Invalid argument");
        }
        if (replaced != null && !atomic) {
            // Without ATOMIC_MOVE, the JDK deletes the target before it renames the source.
            delete(target);
        }
        disk.beginChange(source);
        disk.rename(from.folder(), from.name(), to.folder(), to.name());
    }

    @Override
    public boolean isSameFile(Path one, Path other) throws IOException {
        return one.equals(other)
                || (one.getFileSystem().equals(other.getFileSystem())
                        && inode(one, true).equals(inode(other, true)));
    }

    @Override
    public boolean isHidden(Path path) {
        return String.valueOf(path.getFileName()).startsWith(".");
    }

    @Override
    public FileStore getFileStore(Path path) throws IOException {
        checkAccess(path);
        return DiskPath.of(path).fileSystem().getFileStores().getFirst();
    }

    @Override
    public void checkAccess(Path path, AccessMode... modes) throws IOException {
        disk.beginQuery(path);
        if (!inode(path, true).permissions.contains(PosixFilePermission.OWNER_EXECUTE)
                && List.of(modes).contains(AccessMode.EXECUTE)) {
            throw new AccessDeniedException(path.toString());
        }
    }

    @Override
    public <V extends FileAttributeView> @Nullable V getFileAttributeView(
            Path path, Class<V> type, LinkOption... options) {
        return type.isAssignableFrom(PosixFileAttributeView.class)
                ? type.cast(new DiskAttributeView(this, path, options.length == 0))
                : null;
    }

    @Override
    public <A extends BasicFileAttributes> A readAttributes(Path path, Class<A> type, LinkOption... options)
            throws IOException {
        if (!type.isAssignableFrom(PosixFileAttributes.class)) {
            throw Disk.unsupported(type.getSimpleName());
        }
        disk.beginQuery(path);
        return type.cast(new DiskAttributeView(this, path, options.length == 0).readAttributes());
    }

    @Override
    public Map<String, Object> readAttributes(Path path, String attributes, LinkOption... options) throws IOException {
        disk.beginQuery(path);
        return new DiskAttributeView(this, path, options.length == 0).read(attributes);
    }

    @Override
    public void setAttribute(Path path, String attribute, Object value, LinkOption... options) throws IOException {
        DiskAttributeView.set(inodeToChange(path, options.length == 0), attribute, value);
    }

    @Override
    public String getScheme() {
        return "simulated";
    }

    @Override
    public FileSystem newFileSystem(URI uri, Map<String, ?> environment) {
        throw Disk.unsupported("URIs");
    }

    @Override
    public FileSystem getFileSystem(URI uri) {
        throw Disk.unsupported("URIs");
    }

    @Override
    public Path getPath(URI uri) {
        throw Disk.unsupported("URIs");
    }
}

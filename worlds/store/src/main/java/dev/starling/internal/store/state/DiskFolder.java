package dev.starling.internal.store.state;

import dev.starling.internal.host.platform.Platform;
import dev.starling.internal.host.platform.Renames;
import dev.starling.internal.host.store.LogFile;
import dev.starling.internal.host.store.LogFolder;
import dev.starling.internal.host.store.VirtualDisk;
import dev.starling.internal.store.disk.FileErrors;
import dev.starling.internal.store.disk.FileSync;
import dev.starling.internal.store.disk.OwnerOnly;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.Arrays;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A folder on a real or simulated disk. It creates files with mode 0600, unless it is {@link #shared}, and folders with mode 0700. */
public final class DiskFolder implements LogFolder {
    private static final int SLICE_BYTES = 256 << 10;

    private final Path root;
    private final boolean ownerOnly;

    /** Whether the folder's own name is known to be durable. The process that created it may have ended before the sync. */
    private volatile boolean linked;

    /** A state folder, and the disk on which it was opened. */
    private record Origin(Path folder, FileStore disk) {}

    private final @Nullable Origin origin;
    /** A state folder shares its watch with its subfolders. */
    private final RemovalWatch watch;

    public DiskFolder(Path root) {
        this(root, null, new RemovalWatch(), /* ownerOnly= */ true);
    }

    /** Returns a folder of the user, in which new files follow the umask. */
    public static DiskFolder shared(Path root) {
        return new DiskFolder(root, null, new RemovalWatch(), /* ownerOnly= */ false);
    }

    private DiskFolder(Path root, @Nullable Origin origin, RemovalWatch watch, boolean ownerOnly) {
        this.ownerOnly = ownerOnly;
        this.root = root;
        this.origin = origin;
        this.watch = watch;
    }

    /** Returns this existing folder, which will not be created again on another disk. A key must not leave a removable or encrypted one. */
    DiskFolder onThisDisk() throws IOException {
        return root.getFileSystem() instanceof VirtualDisk
                ? this
                : new DiskFolder(root, new Origin(root, Files.getFileStore(root)), watch, ownerOnly);
    }

    DiskFolder resolve(String name) {
        return new DiskFolder(root.resolve(name), origin, watch, ownerOnly);
    }

    @Override
    public LogFolder subfolder(String name) {
        // A watch that is never started tracks nothing, however many files there are.
        return new DiskFolder(root.resolve(name), origin, new RemovalWatch(), ownerOnly);
    }

    /** A disk that has been connected again may have another device number, but it still has the lock file. */
    private void requireDisk() throws IOException {
        if (origin == null || Files.exists(origin.folder().resolve(FolderLock.NAME))) {
            return;
        }
        Path existing = origin.folder();
        while (existing != null && !Files.exists(existing)) {
            existing = existing.getParent();
        }
        if (existing == null || !Files.getFileStore(existing).equals(origin.disk())) {
            throw new FileSystemException(root.toString(), null, "its disk is no longer mounted");
        }
    }

    Path root() {
        return root;
    }

    RemovalWatch watch() {
        return watch;
    }

    /** Creates this folder and its missing parents, and syncs each parent. */
    void create() throws IOException {
        requireDisk();
        if (!Files.isDirectory(root)) {
            linked = false;
            FileSync.createPrivateFolders(root);
            linked = true;
        }
    }

    /** Makes the folder's own name durable. */
    void forceName() throws IOException {
        Path parent = root.toAbsolutePath().getParent();
        if (!linked && parent != null) {
            FileSync.folder(parent);
            linked = true;
        }
    }

    @Override
    public SortedSet<String> names() throws IOException {
        SortedSet<String> names = new TreeSet<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(root)) {
            for (Path entry : entries) {
                names.add(String.valueOf(entry.getFileName()));
            }
        } catch (NoSuchFileException notYet) {
            return names;
        } catch (java.nio.file.DirectoryIteratorException e) {
            throw e.getCause();
        }
        return names;
    }

    @Override
    public long size(String name) throws IOException {
        return Files.size(root.resolve(name));
    }

    @Override
    public byte[] read(String name, int bytesMax) throws IOException {
        return read(name, 0, bytesMax);
    }

    /** An interrupt closes a channel, which callers would take for an unreadable file. It is therefore deferred until the file is read. */
    @Override
    public byte[] read(String name, long position, int bytesMax) throws IOException {
        boolean interrupted = false;
        try {
            while (true) {
                interrupted |= Thread.interrupted();
                try {
                    return readOnce(name, position, bytesMax);
                } catch (ClosedByInterruptException again) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private byte[] readOnce(String name, long position, int bytesMax) throws IOException {
        try (SeekableByteChannel channel = Files.newByteChannel(root.resolve(name))) {
            watch.add(root.resolve(name));
            ByteBuffer bytes = ByteBuffer.allocate(Math.clamp(channel.size() - position, 0, bytesMax));
            if (position > 0) {
                channel.position(position);
            }
            while (bytes.hasRemaining()) {
                int count = channel.read(nextSlice(bytes));
                if (count < 0) {
                    break;
                }
                bytes.position(bytes.position() + count);
            }
            return bytes.hasRemaining() ? Arrays.copyOf(bytes.array(), bytes.position()) : bytes.array();
        }
    }

    /** A channel copies a heap buffer through a direct buffer of the same size, which the thread then caches. */
    private static ByteBuffer nextSlice(ByteBuffer bytes) {
        return bytes.slice(bytes.position(), Math.min(bytes.remaining(), SLICE_BYTES));
    }

    @Override
    public LogFile open(String name) throws IOException {
        try {
            return open(name, Set.of(StandardOpenOption.WRITE, StandardOpenOption.CREATE));
        } catch (NoSuchFileException noFolderYet) {
            if (!ownerOnly) {
                // The user has removed this folder, and with it what the log refers to.
                throw noFolderYet;
            }
            create();
            return open(name, Set.of(StandardOpenOption.WRITE, StandardOpenOption.CREATE));
        }
    }

    @Override
    public LogFile openExisting(String name) throws IOException {
        try {
            return open(name, Set.of(StandardOpenOption.WRITE));
        } catch (NoSuchFileException removed) {
            watch.suspect(root.resolve(name));
            throw removed;
        }
    }

    private LogFile open(String name, Set<StandardOpenOption> options) throws IOException {
        Path file = root.resolve(name);
        FileChannel channel =
                FileChannel.open(file, options, ownerOnly ? OwnerOnly.file(root) : new FileAttribute<?>[0]);
        watch.add(file);
        return new DiskFile(channel);
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(root.resolve(name));
        watch.remove(root.resolve(name));
    }

    @Override
    public void remove() throws IOException {
        Files.deleteIfExists(root);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        Renames.replace(root.resolve(from), root.resolve(to));
        watch.remove(root.resolve(from));
        watch.add(root.resolve(to));
    }

    @Override
    public void force() throws IOException {
        forceName();
        // Linux and macOS can sync a folder that is opened for reading. Windows cannot, and journals directory entries
        // itself.
        if (Platform.of(root).syncsReadOnlyDescriptors()) {
            try (FileChannel channel = FileChannel.open(root, StandardOpenOption.READ)) {
                FileSync.entries(root, channel);
            }
        }
    }

    @Override
    public String path() {
        return root.toString();
    }

    @Override
    public String describe(IOException failure) {
        return FileErrors.text(failure);
    }

    private record DiskFile(FileChannel channel) implements LogFile {
        @Override
        public void write(ByteBuffer bytes, long position) throws IOException {
            long at = position;
            while (bytes.hasRemaining()) {
                int count = channel.write(nextSlice(bytes), at);
                bytes.position(bytes.position() + count);
                at += count;
            }
        }

        @Override
        public void truncate(long size) throws IOException {
            channel.truncate(size);
        }

        @Override
        public void force() throws IOException {
            // This syncs the data and the length, but not the timestamps.
            channel.force(false);
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}

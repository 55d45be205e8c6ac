package dev.starling.internal.store.disk;

import dev.starling.internal.host.platform.Platform;
import dev.starling.internal.host.store.VirtualDisk;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/** Makes closed files and the entries of folders survive a power cut. */
public final class FileSync {
    /** A journaling file system serves concurrent syncs with one commit. */
    private static final int THREADS = 32;

    private FileSync() {}

    /** Syncs a file, or a folder with all its content. Links are not followed. */
    public static void tree(Path top) throws IOException {
        all(walk(top));
    }

    /**
     * Writes a file, or all files in a folder, over themselves. Call this for files that an earlier process may have failed to sync: Linux
     * then keeps their data readable, but no later sync writes it. The caller must hold no lock on them, because closing a file releases that.
     */
    public static void rewrite(Path top) throws IOException {
        for (Path path : walk(top)) {
            if (Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                    .isRegularFile()) {
                FailedSyncs.rewrite(path);
            }
        }
    }

    private static List<Path> walk(Path top) throws IOException {
        try (Stream<Path> walk = Files.walk(top)) {
            return walk.toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** Syncs files and the entries of folders on one volume, in any order. */
    public static void all(Collection<Path> paths) throws IOException {
        if (paths.isEmpty()) {
            return;
        }
        Path first = paths.iterator().next();
        if (Platform.of(first).forceFlushesDrive() && first.getFileSystem().equals(FileSystems.getDefault())) {
            withOneFlush(paths);
        } else if (paths.size() < THREADS || first.getFileSystem() instanceof VirtualDisk) {
            for (Path path : paths) {
                one(path);
            }
        } else {
            concurrently(paths);
        }
    }

    /** Hands each file to the drive, and then flushes the drive once. That also commits the journal with the folders' entries. */
    private static void withOneFlush(Collection<Path> paths) throws IOException {
        Path last = paths.iterator().next();
        for (Path path : paths) {
            if (Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                            .isRegularFile()
                    && Files.isReadable(path)) {
                try (FileInputStream content = new FileInputStream(path.toFile())) {
                    content.getFD().sync();
                }
                last = path;
            }
        }
        one(last);
    }

    private static void concurrently(Collection<Path> paths) throws IOException {
        Queue<Path> remaining = new ConcurrentLinkedQueue<>(paths);
        Queue<IOException> failures = new ConcurrentLinkedQueue<>();
        // A virtual thread would occupy its carrier during a sync.
        try (ExecutorService pool = Executors.newThreadPerTaskExecutor(
                Thread.ofPlatform().daemon().name("file sync").factory())) {
            for (int thread = 0; thread < THREADS; thread++) {
                pool.execute(() -> drain(remaining, failures));
            }
        }
        if (!failures.isEmpty()) {
            throw failures.element();
        }
    }

    private static void drain(Queue<Path> remaining, Queue<IOException> failures) {
        try {
            for (Path path = remaining.poll(); path != null && failures.isEmpty(); path = remaining.poll()) {
                one(path);
            }
        } catch (IOException e) {
            failures.add(e);
        }
    }

    private static void one(Path path) throws IOException {
        BasicFileAttributes attributes =
                Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        if (attributes.isDirectory()) {
            folder(path);
        } else if (attributes.isRegularFile()) {
            try {
                file(path);
            } catch (AccessDeniedException unreadable) {
                // A file whose mode excludes its owner is left to the kernel's writeback.
            }
        }
    }

    /** Creates a folder and its missing parents, which only the owner can use, and makes their names durable. */
    public static void createPrivateFolders(Path folder) throws IOException {
        createFolders(folder, OwnerOnly.folder(folder));
    }

    /**
     * Creates a folder and its missing parents, and makes their names durable. A sync of the files in it need not do that. Call this also
     * for an existing folder, because the process that created it may have ended before the sync.
     */
    public static void createFolders(Path folder, FileAttribute<?>... attributes) throws IOException {
        Path parent = folder.toAbsolutePath().getParent();
        if (parent == null) {
            return;
        }
        // Each name is durable before the next is created, so only that of the deepest existing folder can be in doubt.
        // A folder that cannot be examined may be missing too.
        if (!Files.exists(folder, LinkOption.NOFOLLOW_LINKS)) {
            createFolders(parent, attributes);
        }
        Files.createDirectories(folder, attributes);
        folder(parent);
    }

    /** Makes a file's content durable, also if an earlier call has failed. */
    public static void file(Path file) throws IOException {
        FailedSyncs.repair(file);
        // The file may be read-only, but Windows syncs only a file that is open for writing.
        try (FileChannel content = FileChannel.open(
                file,
                Platform.of(file).syncsReadOnlyDescriptors() ? StandardOpenOption.READ : StandardOpenOption.WRITE)) {
            try {
                content.force(true);
            } catch (ClosedChannelException interrupted) {
                throw interrupted;
            } catch (IOException e) {
                FailedSyncs.add(file, e);
                throw e;
            }
        }
    }

    /**
     * Makes a folder's entries durable, also on an interrupted thread that cleans up. It is not an error that Windows and some network file
     * systems cannot do so.
     */
    public static void folder(Path folder) throws IOException {
        // A pending interrupt would close the channel before the sync.
        boolean interrupted = Thread.interrupted();
        try (FileChannel opened = FileChannel.open(folder, StandardOpenOption.READ)) {
            entries(folder, opened);
        } catch (AccessDeniedException | NoSuchFileException cannotBeOpened) {
            // Windows opens no folder, and a folder that does not exist has no entries to lose.
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Syncs an open folder, if its file system offers that. */
    public static void entries(Path folder, FileChannel opened) throws IOException {
        try {
            opened.force(true);
        } catch (IOException e) {
            // A simulated disk can always sync, and its failures must not lead to a real file.
            if (!folder.getFileSystem().equals(FileSystems.getDefault()) || !meansUnsupported(e)) {
                throw e;
            }
        }
    }

    /**
     * Tests whether a sync has failed because the file system does not offer it. The JDK reports the error number only as a text in
     * the user's language, so this compares it with the text for a device that cannot be synced.
     */
    static boolean meansUnsupported(IOException failure) {
        try (FileChannel device = FileChannel.open(Path.of("/dev/null"), StandardOpenOption.READ)) {
            device.force(true);
            return false;
        } catch (IOException unsupported) {
            return Objects.equals(unsupported.getMessage(), failure.getMessage());
        }
    }
}

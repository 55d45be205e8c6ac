package dev.starling.net.disk;

import dev.starling.peer.disk.VirtualDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Collection;
import java.util.List;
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
        List<Path> paths;
        try (Stream<Path> walk = Files.walk(top)) {
            paths = walk.toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        all(paths);
    }

    /** Syncs files and the entries of folders, in any order. */
    public static void all(Collection<Path> paths) throws IOException {
        if (paths.size() < THREADS || paths.iterator().next().getFileSystem() instanceof VirtualDisk) {
            for (Path path : paths) {
                one(path);
            }
            return;
        }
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
            // The file may be read-only, but Windows syncs only a file that is open for writing.
            try (FileChannel file =
                    FileChannel.open(path, OwnerOnly.POSIX ? StandardOpenOption.READ : StandardOpenOption.WRITE)) {
                file.force(true);
            } catch (AccessDeniedException unreadable) {
                // A file whose mode excludes its owner is left to the kernel's writeback.
            }
        }
    }

    /** Creates a folder and its missing parents, which only the owner can use, and makes their names durable. */
    public static void createPrivateFolders(Path folder) throws IOException {
        Path parent = folder.toAbsolutePath().getParent();
        if (parent == null) {
            return;
        }
        if (!Files.isDirectory(parent)) {
            createPrivateFolders(parent);
        }
        Files.createDirectories(folder, OwnerOnly.folder());
        folder(parent);
    }

    /** Makes a folder's entries durable. Windows and some network file systems cannot, so only an error of the disk is reported. */
    public static void folder(Path folder) throws IOException {
        try (FileChannel entries = FileChannel.open(folder, StandardOpenOption.READ)) {
            entries.force(true);
        } catch (IOException e) {
            if (String.valueOf(e.getMessage())
                    .matches("(?s).*(Input/output error|No space left on device|quota exceeded)")) {
                throw e;
            }
        }
    }
}

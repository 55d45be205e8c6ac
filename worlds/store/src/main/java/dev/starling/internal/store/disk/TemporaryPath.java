package dev.starling.internal.store.disk;

import dev.starling.internal.host.store.VirtualDisk;
import dev.starling.peer.World;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A reserved name for a temporary file or folder, which the caller creates. Closing the reservation deletes what has that name.
 *
 * <p>The name {@code .starling-ID.tmp} belongs to the process that holds the lock on {@code .starling-ID.lock}. The operating system
 * releases that lock when the process is killed, and the next process that reserves a name in the same folder deletes both. On a file
 * system without locks, such leftovers stay, but their random names never block another run.
 */
public final class TemporaryPath implements Closeable {
    private static final String PREFIX = ".starling-";
    private static final String LOCK = ".lock";
    private static final String DATA = ".tmp";
    private static final int ID_CHARS = 16;

    /** A process that writes many files into one folder lists it only once. */
    private static final AtomicReference<@Nullable Path> LAST_CLEANED = new AtomicReference<>();

    private final Path lockFile;
    private final LockedFile lock;

    private TemporaryPath(Path lockFile, LockedFile lock) {
        this.lockFile = lockFile;
        this.lock = lock;
    }

    /** Reserves a name in a folder, and removes what killed processes of this user have left there. */
    public static TemporaryPath in(Path folder) throws IOException {
        Path absolute = folder.toAbsolutePath();
        TemporaryPath reserved = tryReserve(absolute);
        while (reserved == null) {
            reserved = tryReserve(absolute);
        }
        if (absolute.getFileSystem() instanceof VirtualDisk || !absolute.equals(LAST_CLEANED.getAndSet(absolute))) {
            reserved.removeAbandoned(absolute);
        }
        return reserved;
    }

    /** Returns null if another process took the new, still unlocked file for a leftover. */
    private static @Nullable TemporaryPath tryReserve(Path folder) throws IOException {
        // A simulated run must not depend on real randomness, or on other simulations in this JVM.
        World simulation = folder.getFileSystem() instanceof VirtualDisk disk ? disk.world() : null;
        long id = simulation == null
                ? UUID.randomUUID().getLeastSignificantBits()
                : simulation.random().nextLong();
        Path file = folder.resolve(PREFIX + HexFormat.of().toHexDigits(id) + LOCK);
        LockedFile lock = LockedFile.tryLock(
                        file,
                        StandardOpenOption.CREATE_NEW,
                        LockedFile.Option.OWNER_ONLY,
                        LockedFile.Option.BEST_EFFORT)
                .orElse(null);
        if (lock != null && Files.notExists(file)) {
            lock.close();
            return null;
        }
        return lock == null ? null : new TemporaryPath(file, lock);
    }

    private void removeAbandoned(Path folder) {
        try (DirectoryStream<Path> locks =
                Files.newDirectoryStream(folder, PREFIX + "[0-9a-f]".repeat(ID_CHARS) + LOCK)) {
            for (Path other : locks) {
                if (!other.equals(lockFile) && Files.isRegularFile(other, LinkOption.NOFOLLOW_LINKS)) {
                    removeIfAbandoned(other);
                }
            }
        } catch (IOException | DirectoryIteratorException unreadable) {
            // A folder can be writable without being readable.
        }
    }

    private void removeIfAbandoned(Path other) {
        try {
            if (hasSameOwner(other)) {
                try (LockedFile free =
                        LockedFile.tryLock(other, LinkOption.NOFOLLOW_LINKS).orElse(null)) {
                    if (free != null) {
                        delete(other);
                    }
                }
            }
        } catch (IOException inDoubt) {
            // The leftover blocks nothing, and a later run tries again.
        }
    }

    /** In a shared folder such as /tmp, another user could swap a subfolder for a link while it is being deleted. */
    private boolean hasSameOwner(Path file) throws IOException {
        return !OwnerOnly.isPosix(file)
                || Files.getOwner(file, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(lockFile));
    }

    private void delete(Path heldLock) throws IOException {
        Path data = dataOf(heldLock);
        if (Files.exists(data, LinkOption.NOFOLLOW_LINKS) && hasSameOwner(data)) {
            FileTrees.delete(data);
        }
        Files.deleteIfExists(heldLock);
    }

    private static String name(Path file) {
        return String.valueOf(file.getFileName());
    }

    private static Path dataOf(Path lockFile) {
        return lockFile.resolveSibling(name(lockFile).replace(LOCK, DATA));
    }

    /** Returns the reserved path, which is absolute. */
    public Path path() {
        return dataOf(lockFile);
    }

    @Override
    public void close() throws IOException {
        try (lock) {
            delete(lockFile);
        }
    }
}

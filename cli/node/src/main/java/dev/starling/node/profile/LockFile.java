package dev.starling.node.profile;

import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.LockedFile;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A {@link LockedFile} of the profile, whose failures are a {@link PeerException} with advice. */
final class LockFile implements AutoCloseable {
    private static final Duration WAIT = Duration.ofSeconds(10);
    private static final long POLL_INTERVAL_MS = 20;
    private static final Object PROBING = new Object();

    private final Path file;
    private final LockedFile lock;

    private LockFile(Path file, LockedFile lock) {
        this.file = file;
        this.lock = lock;
    }

    /**
     * Returns whether the locked file still has its name. The lock of a deleted file excludes no other process.
     *
     * @throws PeerException with {@code STORAGE} if that is unknown; a renewal would then release a lock that is still valid
     */
    boolean isIntact() {
        try {
            return lock.isIntact();
        } catch (IOException e) {
            throw problem("cannot examine " + file + ": "
                    + ProfileOwner.obstacle(file).orElseGet(() -> FileProblems.text(e)));
        }
    }

    /** Takes the lock, or returns empty if it is held. */
    static Optional<LockFile> tryLock(Path file) {
        try {
            // A probe of this process holds a shared lock for a moment.
            synchronized (PROBING) {
                return ProfileFiles.tryLock(file).map(lock -> new LockFile(file, lock));
            }
        } catch (IOException e) {
            throw problem(
                    "cannot lock " + file + ": " + ProfileOwner.obstacle(file).orElseGet(() -> FileProblems.text(e)));
        }
    }

    /** Waits for a lock that others hold only briefly. */
    static LockFile lock(Path file) {
        long endNs = System.nanoTime() + WAIT.toNanos();
        try {
            for (; System.nanoTime() - endNs < 0; Thread.sleep(POLL_INTERVAL_MS)) {
                Optional<LockFile> lock = tryLock(file);
                if (lock.isPresent()) {
                    return lock.get();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        throw problem("another starling command does not release " + file + "; end it, and try again");
    }

    /**
     * Observes a lock that only one process ever takes. It keeps its file descriptor, so it also notices the end of the holder while this process
     * cannot open files.
     */
    static final class Probe implements AutoCloseable {
        private final Path file;
        private @Nullable FileChannel channel;
        private Optional<Object> identity = Optional.empty();

        Probe(Path file) {
            this.file = file;
        }

        /** Returns whether a running process holds the lock. In doubt, it returns true. */
        boolean isHeld() {
            // The JDK refuses two overlapping locks in one process, even if both are shared.
            synchronized (PROBING) {
                try {
                    if (LockedFile.isHeldByThisProcess(file)) {
                        return true;
                    }
                } catch (IOException folderGoneOrUnknown) {
                    // The descriptor, or the attempt to open one, decides.
                }
                Optional<Object> current = ProfileFiles.identity(file);
                if (current.isPresent() && !current.equals(identity)) {
                    // The holder has restored a deleted file.
                    close();
                    channel = null;
                    identity = current;
                }
                try {
                    if (channel == null) {
                        channel = FileChannel.open(file, StandardOpenOption.READ);
                    }
                    try (FileLock shared = channel.tryLock(0, Long.MAX_VALUE, /* shared= */ true)) {
                        return shared == null;
                    }
                } catch (NoSuchFileException gone) {
                    return false;
                } catch (IOException | OverlappingFileLockException unknown) {
                    return true;
                }
            }
        }

        @Override
        public void close() {
            try {
                if (channel != null) {
                    channel.close();
                }
            } catch (IOException e) {
                // The descriptor is released in any case.
            }
        }
    }

    private static PeerException problem(String message) {
        return new PeerException(PeerException.Code.STORAGE, message);
    }

    @Override
    public void close() {
        lock.close();
    }
}

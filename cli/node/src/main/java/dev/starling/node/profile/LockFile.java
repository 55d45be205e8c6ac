package dev.starling.node.profile;

import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.FileTrees;
import dev.starling.internal.store.disk.OwnerOnly;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** An exclusive lock that the operating system releases when its process ends, also after {@code kill -9}. */
final class LockFile implements AutoCloseable {
    private static final Duration WAIT = Duration.ofSeconds(10);
    private static final long POLL_INTERVAL_MS = 20;

    /** The files that this process has locked. Closing any other descriptor of one would release its POSIX lock. */
    private static final Set<Path> HELD = new HashSet<>();

    private final Path file;
    private final FileChannel channel;
    private final Optional<Object> identity;

    private LockFile(Path file, FileChannel channel) throws IOException {
        this.file = file;
        this.channel = channel;
        identity = currentIdentity();
    }

    /**
     * Returns whether the locked file still has its name. The lock of a deleted file excludes no other process.
     *
     * @throws PeerException with {@code STORAGE} if that is unknown; a renewal would then release a lock that is still valid
     */
    boolean isIntact() {
        try {
            return channel.isOpen() && identity.isPresent() && identity.equals(currentIdentity());
        } catch (IOException e) {
            throw problem("cannot examine " + file + ": "
                    + ProfileOwner.obstacle(file).orElseGet(() -> FileProblems.text(e)));
        }
    }

    private Optional<Object> currentIdentity() throws IOException {
        return FileTrees.attributes(file).map(attributes -> Objects.requireNonNullElse(attributes.fileKey(), file));
    }

    /** Takes the lock, or returns empty if it is held. */
    static Optional<LockFile> tryLock(Path file) {
        synchronized (HELD) {
            if (HELD.contains(file)) {
                return Optional.empty();
            }
            try {
                FileChannel channel = FileChannel.open(
                        file, Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE), OwnerOnly.file(file));
                try {
                    if (ProfileFiles.tryLock(channel)) {
                        LockFile lock = new LockFile(file, channel);
                        HELD.add(file);
                        return Optional.of(lock);
                    }
                    return Optional.empty();
                } finally {
                    if (!HELD.contains(file)) {
                        channel.close();
                    }
                }
            } catch (IOException e) {
                throw problem("cannot lock " + file + ": "
                        + ProfileOwner.obstacle(file).orElseGet(() -> FileProblems.text(e)));
            }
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
            synchronized (HELD) {
                if (HELD.contains(file)) {
                    return true;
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
                } catch (IOException unknown) {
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
        synchronized (HELD) {
            try {
                if (channel.isOpen()) {
                    HELD.remove(file);
                    channel.close();
                }
            } catch (IOException e) {
                // The descriptor, and with it the lock, is released in any case.
            }
        }
    }
}

package dev.starling.internal.store.disk;

import dev.starling.internal.host.store.VirtualDisk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * An open file with an exclusive lock, which the operating system releases when the process ends, also after {@code kill -9}. It excludes
 * other processes and other users in this process alike.
 *
 * <p>POSIX releases a process's lock when the process closes any descriptor of the file. This class therefore never opens a file that is
 * locked in this process, and the holder must use only {@link #channel()}.
 */
public final class LockedFile implements Closeable {
    /** The lock covers the byte at this position. Other processes can read the bytes before it, even on Windows. */
    public static final int READABLE_BYTES = 32;

    /** The options that {@link #tryLock} accepts besides those of {@link FileChannel#open}. */
    public enum Option implements OpenOption {
        /** A new file can be used only by its owner. */
        OWNER_ONLY,
        /** On a file system without locks, such as NFS without its lock service, the file is opened without one. */
        BEST_EFFORT
    }

    /** Thrown if the file system refuses locks. */
    public static final class NoLocksException extends IOException {
        private static final long serialVersionUID = 1L;

        NoLocksException(IOException cause) {
            super("the file system has no working locks (" + cause.getMessage() + ")", cause);
        }
    }

    /** The files on real disks that this process has locked or is locking. A simulated process can end without releasing an entry. */
    private static final Map<Path, LockedFile> HELD = new ConcurrentHashMap<>();

    private final Path file;
    private final Path realPath;
    private volatile @Nullable FileChannel channel;
    private Optional<Object> identity = Optional.empty();

    private LockedFile(Path file) throws IOException {
        this.file = file;
        realPath = realPathOf(file);
    }

    private static Path realPathOf(Path file) throws IOException {
        Path folder = file.toAbsolutePath().getParent();
        return folder == null || isSimulated(file) ? file : folder.toRealPath().resolve(file.getFileName());
    }

    private static boolean isSimulated(Path file) {
        return file.getFileSystem() instanceof VirtualDisk;
    }

    /** Opens a file for reading and writing, creates it if necessary, and locks it. Returns empty if it is locked already. */
    public static Optional<LockedFile> tryLock(Path file, OpenOption... options) throws IOException {
        LockedFile locked = new LockedFile(file);
        if (!locked.reserve()) {
            return Optional.empty();
        }
        boolean acquired = false;
        try {
            acquired = locked.acquire(new HashSet<>(List.of(options)));
            return acquired ? Optional.of(locked) : Optional.empty();
        } finally {
            if (!acquired) {
                locked.close();
            }
        }
    }

    private boolean reserve() {
        return isSimulated(file)
                || equals(HELD.merge(realPath, this, (other, own) -> other.isReleased() ? own : other));
    }

    /** An interrupt closes the channel, and so releases the lock, without a call of {@link #close}. */
    private boolean isReleased() {
        FileChannel opened = channel;
        return opened != null && !opened.isOpen();
    }

    private boolean acquire(Set<OpenOption> options) throws IOException {
        boolean bestEffort = options.remove(Option.BEST_EFFORT);
        FileAttribute<?>[] mode = options.remove(Option.OWNER_ONLY) ? OwnerOnly.file(file) : new FileAttribute<?>[0];
        options.addAll(List.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE));
        FileChannel opened = FileChannel.open(file, options, mode);
        channel = opened;
        try {
            if (opened.tryLock(READABLE_BYTES, 1, /* shared= */ false) == null) {
                return false;
            }
        } catch (OverlappingFileLockException simulatedOrUnderAnotherName) {
            return false;
        } catch (ClosedChannelException interrupted) {
            throw interrupted;
        } catch (IOException e) {
            if (!bestEffort) {
                throw new NoLocksException(e);
            }
        }
        identity = currentIdentity();
        return true;
    }

    /** Returns whether this process has locked a file on a real disk. It must then not open that file. */
    public static boolean isHeldByThisProcess(Path file) throws IOException {
        LockedFile holder = HELD.get(realPathOf(file));
        return holder != null && !holder.isReleased();
    }

    public FileChannel channel() {
        return Objects.requireNonNull(channel);
    }

    /** Returns the key that tells the locked file from a later one with its name, or its path if the file system has no keys. */
    public Object identity() {
        return identity.orElse(realPath);
    }

    private Optional<Object> currentIdentity() throws IOException {
        return FileTrees.attributes(file).map(attributes -> Objects.requireNonNullElse(attributes.fileKey(), realPath));
    }

    /**
     * Returns whether the locked file still has its name. The lock of a deleted file excludes no other process.
     *
     * @throws IOException if that is unknown
     */
    public boolean isIntact() throws IOException {
        return !isReleased() && identity.isPresent() && identity.equals(currentIdentity());
    }

    /** Releases the lock. */
    @Override
    public void close() {
        try {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException ignored) {
            // The descriptor, and with it the lock, is released in any case.
        } finally {
            HELD.remove(realPath, this);
        }
    }
}

package dev.starling.internal.store.state;

import dev.starling.internal.host.spi.VirtualDisk;
import dev.starling.internal.store.disk.FileTrees;
import dev.starling.internal.store.disk.OwnerOnly;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Prevents two processes from using one state folder. It is an OS file lock, which is released when the process ends,
 * even by {@code kill -9}, so there are no stale locks.
 *
 * <p>POSIX also releases the lock when the holder closes any descriptor of the file, as a backup of the folder does. The file
 * therefore names its holder: the process id, and a hash of the process's start time and the file's key. A second process is
 * refused while that one lives. If it cannot see the holder, as from another container, the holder finds the other's name before
 * its next write, and stops writing.
 */
final class FolderLock implements AutoCloseable {
    static final String NAME = "lock";

    /** The locked byte lies after the process id, because on Windows other processes cannot read a locked region. */
    private static final int PID_BYTES = 32;

    private static final int PID_DIGITS_MAX = 12;

    /**
     * The folders that this process has locked. The set is checked before the file is opened, because POSIX releases a
     * process's lock when the process closes any descriptor of the file.
     */
    private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

    private final Path folder;
    private FileChannel channel;
    /**
     * Distinguishes the locked file from a new file with the same name. It is null if the file system has no file keys.
     */
    private @Nullable Object fileKey;

    /** The content that this process has written to the file, or an empty string. */
    private String claim;

    private FolderLock(Path folder, FileChannel channel) throws IOException {
        this.folder = folder;
        this.channel = channel;
        fileKey = keyOf(channel);
        claim = claim();
    }

    /** Names this process in the locked file, unless the file names another one that is still running. */
    private String claim() throws IOException {
        if (folder.getFileSystem() instanceof VirtualDisk) {
            return "";
        }
        String found = read(channel);
        String pid = pidIn(found);
        boolean held = !pid.isEmpty()
                && ProcessHandle.of(Long.parseLong(pid))
                        .filter(other -> !other.equals(ProcessHandle.current()))
                        // A process that has ended has no command, even while it awaits its parent.
                        .filter(other -> other.info().command().isPresent() && found.equals(claimOf(other)))
                        .isPresent();
        if (held) {
            channel.close();
            throw inUse(folder, "process " + pid);
        }
        String own = claimOf(ProcessHandle.current());
        try {
            channel.truncate(0);
            channel.write(ByteBuffer.wrap(own.getBytes(StandardCharsets.US_ASCII)), 0);
            return own;
        } catch (IOException ignored) {
            // The disk is full. The lock is held regardless.
            return "";
        }
    }

    /** The start time tells a process from a later one with its id, and the key tells the file from its copy in a backup. */
    private String claimOf(ProcessHandle process) {
        long startMs = process.info().startInstant().map(Instant::toEpochMilli).orElse(0L);
        int file = (fileKey == null ? folder : fileKey).toString().hashCode();
        return process.pid() + "\n" + Long.toHexString(startMs * 0x9e37_79b9_7f4a_7c15L + file) + "\n";
    }

    /**
     * Checks that no other process has taken the folder, which only a released lock allows.
     *
     * @throws IOException if one has; its files may then differ from what this process knows of them
     */
    void requireClaim() throws IOException {
        if (!claim.isEmpty() && !claim.equals(readFully(channel))) {
            throw new FileSystemException(
                    folder.toString(), null, "another process has opened it meanwhile, so this one must be restarted");
        }
    }

    /** Releases a new lock if its file cannot be examined, because that lock would never count as intact. */
    private @Nullable Object keyOf(FileChannel locked) throws IOException {
        try {
            return currentKey();
        } catch (IOException e) {
            locked.close();
            throw e;
        }
    }

    private @Nullable Object currentKey() throws IOException {
        return Files.readAttributes(folder.resolve(NAME), BasicFileAttributes.class)
                .fileKey();
    }

    /**
     * Tests whether the locked file is still in the folder. It is not if the folder was removed.
     *
     * @throws IOException if that is unknown; a renewal would then open the same file again, which releases the lock
     */
    boolean isIntact() throws IOException {
        return FileTrees.attributes(folder.resolve(NAME))
                .filter(file -> Objects.equals(fileKey, file.fileKey()))
                .isPresent();
    }

    /**
     * Locks the folder's current lock file, creating it if necessary.
     *
     * @throws IOException if another process has locked it first
     */
    void renew() throws IOException {
        FileChannel next;
        try {
            next = lock(folder);
        } catch (PeerException taken) {
            throw new IOException(taken.getMessage(), taken);
        }
        fileKey = keyOf(next);
        channel.close();
        channel = next;
        try {
            claim = claim();
        } catch (PeerException taken) {
            throw new IOException(taken.getMessage(), taken);
        }
    }

    /**
     * Acquires the lock.
     *
     * @throws PeerException with STORAGE if the folder is in use
     * @throws IOException if the folder is not writable
     */
    static FolderLock acquire(Path folder) throws IOException {
        Path real = folder.toRealPath();
        // A simulated process can end without the JVM, so only its file lock counts.
        if (!(real.getFileSystem() instanceof VirtualDisk) && !HELD.add(real)) {
            throw inUse(folder, "this process already");
        }
        try {
            return new FolderLock(real, lock(folder));
        } catch (IOException | RuntimeException e) {
            HELD.remove(real);
            throw e;
        }
    }

    private static FileChannel lock(Path folder) throws IOException {
        FileChannel channel = FileChannel.open(
                folder.resolve(NAME),
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE),
                OwnerOnly.file(folder));
        try {
            if (channel.tryLock(PID_BYTES, 1, /* shared= */ false) == null) {
                String holder = pidIn(read(channel));
                throw inUse(folder, holder.isEmpty() ? "another process" : "process " + holder);
            }
            return channel;
        } catch (OverlappingFileLockException own) {
            channel.close();
            throw inUse(folder, "this process already");
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    private static PeerException inUse(Path folder, String by) {
        return new PeerException(
                PeerException.Code.STORAGE,
                "the state folder " + folder + " is in use by " + by
                        + "; stop that one, or use another folder: two peers with one identity disturb each other");
    }

    private static String read(FileChannel channel) {
        try {
            return readFully(channel);
        } catch (IOException locked) {
            // Earlier releases lock the whole file.
            return "";
        }
    }

    private static String readFully(FileChannel channel) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(PID_BYTES);
        channel.read(bytes, 0);
        return new String(bytes.array(), 0, bytes.position(), StandardCharsets.US_ASCII);
    }

    private static String pidIn(String content) {
        String line = content.lines().findFirst().orElse("").trim();
        return line.length() <= PID_DIGITS_MAX && line.chars().allMatch(Character::isDigit) ? line : "";
    }

    @Override
    public void close() throws IOException {
        // An interrupt would close the channel with the claim in place, which would exclude others until this process
        // ends.
        boolean interrupted = Thread.interrupted();
        try (FileChannel locked = channel) {
            if (!claim.isEmpty() && claim.equals(read(locked))) {
                locked.truncate(0);
            }
        } finally {
            HELD.remove(folder);
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}

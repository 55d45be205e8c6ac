package dev.starling.net.store;

import dev.starling.net.disk.FileTrees;
import dev.starling.net.disk.OwnerOnly;
import dev.starling.peer.PeerException;
import dev.starling.peer.disk.VirtualDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Prevents two processes from using one state folder. It is an OS file lock, which is released when the process ends,
 * even by {@code kill -9}, so there are no stale locks. The file contains the holder's process id for the error
 * message.
 */
final class FolderLock implements AutoCloseable {
    static final String NAME = "lock";

    /** The locked byte lies after the process id, because on Windows other processes cannot read a locked region. */
    private static final int PID_BYTES = 32;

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

    private FolderLock(Path folder, FileChannel channel) throws IOException {
        this.folder = folder;
        this.channel = channel;
        fileKey = keyOf(channel);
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
                String holder = read(channel);
                throw inUse(folder, holder.isEmpty() ? "another process" : "process " + holder);
            }
            if (!(folder.getFileSystem() instanceof VirtualDisk)) {
                write(channel);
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
        ByteBuffer bytes = ByteBuffer.allocate(PID_BYTES);
        try {
            channel.read(bytes, 0);
        } catch (IOException locked) {
            // Earlier releases lock the whole file.
            return "";
        }
        String text = new String(bytes.array(), 0, bytes.position(), StandardCharsets.US_ASCII).trim();
        return text.chars().allMatch(Character::isDigit) ? text : "";
    }

    private static void write(FileChannel channel) {
        try {
            channel.truncate(0);
            channel.write(
                    ByteBuffer.wrap((ProcessHandle.current().pid() + "\n").getBytes(StandardCharsets.US_ASCII)), 0);
        } catch (IOException ignored) {
            // The disk is full. The lock is held regardless.
        }
    }

    @Override
    public void close() throws IOException {
        try {
            channel.close();
        } finally {
            HELD.remove(folder);
        }
    }
}

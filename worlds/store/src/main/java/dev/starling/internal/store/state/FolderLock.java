package dev.starling.internal.store.state;

import dev.starling.internal.host.store.VirtualDisk;
import dev.starling.internal.store.disk.LockedFile;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;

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

    private static final int PID_DIGITS_MAX = 12;

    private final Path folder;
    private LockedFile file;

    /** The content that this process has written to the file, or an empty string. */
    private String claim;

    private FolderLock(Path folder) throws IOException {
        this.folder = folder;
        file = lock(folder);
        claim = claim();
    }

    /** Names this process in the locked file, unless the file names another one that is still running. */
    private String claim() {
        if (folder.getFileSystem() instanceof VirtualDisk) {
            return "";
        }
        String found = read();
        String pid = pidIn(found);
        boolean held = !pid.isEmpty()
                && ProcessHandle.of(Long.parseLong(pid))
                        .filter(other -> !other.equals(ProcessHandle.current()))
                        // A process that has ended has no command, even while it awaits its parent.
                        .filter(other -> other.info().command().isPresent() && found.equals(claimOf(other)))
                        .isPresent();
        if (held) {
            file.close();
            throw inUse(folder, "process " + pid);
        }
        String own = claimOf(ProcessHandle.current());
        try {
            file.channel().truncate(0);
            file.channel().write(ByteBuffer.wrap(own.getBytes(StandardCharsets.US_ASCII)), 0);
            return own;
        } catch (IOException ignored) {
            // The disk is full. The lock is held regardless.
            return "";
        }
    }

    /** The start time tells a process from a later one with its id, and the key tells the file from its copy in a backup. */
    private String claimOf(ProcessHandle process) {
        long startMs = process.info().startInstant().map(Instant::toEpochMilli).orElse(0L);
        int key = file.identity().toString().hashCode();
        return process.pid() + "\n" + Long.toHexString(startMs * 0x9e37_79b9_7f4a_7c15L + key) + "\n";
    }

    /**
     * Checks that no other process has taken the folder, which only a released lock allows.
     *
     * @throws IOException if one has; its files may then differ from what this process knows of them
     */
    void requireClaim() throws IOException {
        if (!claim.isEmpty() && !claim.equals(read(file.channel()))) {
            throw new FileSystemException(
                    folder.toString(), null, "another process has opened it meanwhile, so this one must be restarted");
        }
    }

    /**
     * Tests whether the locked file is still in the folder. It is not if the folder was removed.
     *
     * @throws IOException if that is unknown; a renewal would then release a lock that is still valid
     */
    boolean isIntact() throws IOException {
        return file.isIntact();
    }

    /**
     * Locks the folder's current lock file, creating it if necessary.
     *
     * @throws IOException if another process has locked it first
     */
    void renew() throws IOException {
        file.close();
        try {
            file = lock(folder);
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
        return new FolderLock(folder);
    }

    private static LockedFile lock(Path folder) throws IOException {
        Path path = folder.resolve(NAME);
        return LockedFile.tryLock(path, LockedFile.Option.OWNER_ONLY).orElseThrow(() -> inUse(folder, holderOf(path)));
    }

    private static String holderOf(Path path) {
        try {
            if (path.getFileSystem() instanceof VirtualDisk || LockedFile.isHeldByThisProcess(path)) {
                return "this process already";
            }
            try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
                String pid = pidIn(read(channel));
                return pid.isEmpty() ? "another process" : "process " + pid;
            }
        } catch (IOException unreadable) {
            return "another process";
        }
    }

    private static PeerException inUse(Path folder, String by) {
        return new PeerException(
                PeerException.Code.STORAGE,
                "the state folder " + folder + " is in use by " + by
                        + "; stop that one, or use another folder: two peers with one identity disturb each other");
    }

    private String read() {
        try {
            return read(file.channel());
        } catch (IOException unreadable) {
            return "";
        }
    }

    private static String read(FileChannel channel) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(LockedFile.READABLE_BYTES);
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
        try (LockedFile locked = file) {
            if (!claim.isEmpty() && claim.equals(read())) {
                locked.channel().truncate(0);
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}

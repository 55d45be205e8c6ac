package dev.starling.node.profile;

import dev.starling.internal.host.platform.Renames;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * The folder through which a user's processes share one identity. Each process keeps a {@link RunningCommand} and its
 * control socket there, beside a lock that proves that it is alive. Exclusive roles are locks too. An instance is thread-safe, and
 * closing it gives up its record and its roles.
 */
public final class RunningCommands implements AutoCloseable {
    private static final String RECORD = ".record";
    private static final String ALIVE = ".alive";
    private static final String SOCKET = ".sock";
    private static final String NEXT = ".new";
    private static final String LOCK = ".lock";

    /** A process creates its lock file a moment before it holds the lock. */
    private static final Duration LOCKED_WITHIN = Duration.ofMinutes(1);

    private final UserFolders folders;
    private final Path folder;
    private final Map<Path, LockFile> locks = new HashMap<>();

    /** The locks that this process acts as the holder of, including those that it has failed to take or has lost. */
    private final Set<Path> claimed = new LinkedHashSet<>();

    private final Map<String, LockFile.Probe> probes = new HashMap<>();
    private final Map<String, RunningCommand> records = new TreeMap<>();
    private final String ownName = Long.toHexString(ThreadLocalRandom.current().nextLong()) + "-"
            + ProcessHandle.current().pid();
    private @Nullable RunningCommand published;
    private boolean closed;

    public RunningCommands(UserFolders folders) {
        this.folders = folders;
        folder = folders.running();
    }

    /**
     * Takes a role that only one process can have, and returns false if another has it.
     *
     * @throws PeerException with {@code STORAGE} if the folder cannot be used; {@link #restore} then tries again
     */
    public synchronized boolean claim(String role) {
        return claim(folder.resolve(role + LOCK));
    }

    private boolean claim(Path file) {
        claimed.add(file);
        boolean held = !closed && hold(file);
        if (!held) {
            claimed.remove(file);
        }
        return held;
    }

    /** Takes a role with a second lock outside the folder, so that deleting either file does not free the role. */
    public synchronized boolean claimTwice(String role) {
        Path outer = folders.data().resolve(role + LOCK);
        claimed.add(folder.resolve(role + LOCK));
        if (claim(outer) && claim(role)) {
            return true;
        }
        release(role);
        claimed.remove(outer);
        unlock(outer);
        return false;
    }

    private boolean hold(Path file) {
        LockFile before = locks.get(file);
        if (before != null && before.isIntact()) {
            return true;
        }
        unlock(file);
        folders.create(Objects.requireNonNull(file.getParent()));
        LockFile.tryLock(file).ifPresent(lock -> locks.put(file, lock));
        return locks.containsKey(file);
    }

    private void unlock(Path file) {
        Optional.ofNullable(locks.remove(file)).ifPresent(LockFile::close);
    }

    /** Gives up a role. */
    public synchronized void release(String role) {
        claimed.remove(folder.resolve(role + LOCK));
        unlock(folder.resolve(role + LOCK));
    }

    /** Takes the locks again whose files have been deleted, or throws with {@code STORAGE}. */
    public synchronized void restore() {
        if (!claimed.isEmpty() && !Files.isDirectory(folders.data())) {
            throw new PeerException(
                    PeerException.Code.STORAGE, "the folder " + folders.data() + " is missing; restore it");
        }
        for (Path file : claimed) {
            if (!hold(file)) {
                throw new PeerException(
                        PeerException.Code.STORAGE,
                        "another starling command has taken the lock " + file + " from this one; end one of the two");
            }
        }
    }

    /** Deletes the lock files of the roles with this prefix that no process has. */
    public synchronized void removeUnclaimed(String prefix) {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, prefix + "*" + LOCK)) {
            for (Path file : files) {
                try (LockFile free = isOld(file) ? LockFile.tryLock(file).orElse(null) : null) {
                    if (free != null) {
                        Files.delete(file);
                    }
                }
            }
        } catch (IOException | DirectoryIteratorException | PeerException e) {
            // A file without a lock excludes no process, and the next call tries again.
        }
    }

    /** Returns the path for this process's control socket. No process uses it again, so an abandoned socket is never in the way. */
    public synchronized Path ownSocket() {
        return folder.resolve(ownName() + SOCKET);
    }

    /** Returns the control socket of another process, if it has one. */
    public Optional<Path> socketOf(RunningCommand other) {
        return other.socket().isEmpty() ? Optional.empty() : Optional.of(folder.resolve(other.socket()));
    }

    private String ownName() {
        Path alive = folder.resolve(ownName + ALIVE);
        if (!claimed.contains(alive)) {
            claim(alive);
        }
        return ownName;
    }

    /** Returns the records of the other live processes, and removes those of dead ones. After an I/O error, a live process keeps its last record. */
    public synchronized List<RunningCommand> others() {
        discover();
        Map.copyOf(probes).forEach((name, probe) -> {
            if (probe.isHeld()) {
                read(name);
            } else {
                probe.close();
                probes.remove(name);
                records.remove(name);
                delete(name);
            }
        });
        return List.copyOf(records.values());
    }

    private void discover() {
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(folder, "*{" + String.join(",", RECORD, ALIVE, SOCKET) + "}")) {
            for (Path file : files) {
                String fileName = String.valueOf(file.getFileName());
                String name = fileName.substring(0, fileName.lastIndexOf('.'));
                if (!name.equals(ownName) && (fileName.endsWith(RECORD) || isOld(file))) {
                    probes.computeIfAbsent(name, _ -> new LockFile.Probe(folder.resolve(name + ALIVE)));
                }
            }
        } catch (IOException | DirectoryIteratorException missingOrTemporary) {
            // The known processes stay, and the next call finds new ones.
        }
    }

    private static boolean isOld(Path file) {
        return System.currentTimeMillis() - file.toFile().lastModified() > LOCKED_WITHIN.toMillis();
    }

    private void read(String name) {
        try (Reader text = Files.newBufferedReader(folder.resolve(name + RECORD))) {
            records.put(name, RunningCommand.decode(text));
        } catch (NoSuchFileException | IllegalArgumentException | PeerException endedOrOfAnotherRelease) {
            records.remove(name);
        } catch (IOException temporary) {
            // The last record stays, and the next call reads it again.
        }
    }

    /** Writes this process's record, if it has changed or has been deleted. */
    public synchronized void publish(RunningCommand record) {
        if (closed || (record.equals(published) && Files.exists(folder.resolve(ownName + RECORD)))) {
            return;
        }
        String name = ownName();
        try {
            Path next = Files.writeString(folder.resolve(name + NEXT), record.encode());
            Renames.replace(next, folder.resolve(name + RECORD));
            published = record;
        } catch (IOException e) {
            throw new PeerException(
                    PeerException.Code.STORAGE, "cannot write to " + folder + ": " + FileProblems.text(e), e);
        }
    }

    private void delete(String name) {
        try {
            Files.deleteIfExists(folder.resolve(name + NEXT));
            Files.deleteIfExists(folder.resolve(name + SOCKET));
            Files.deleteIfExists(folder.resolve(name + RECORD));
            Files.deleteIfExists(folder.resolve(name + ALIVE));
        } catch (IOException e) {
            // A record without a held lock is ignored.
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        locks.values().forEach(LockFile::close);
        probes.values().forEach(LockFile.Probe::close);
        probes.clear();
        records.clear();
        if (claimed.contains(folder.resolve(ownName + ALIVE))) {
            delete(ownName);
        }
        claimed.clear();
    }
}

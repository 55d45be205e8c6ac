package dev.starling.cli.profile;

import dev.starling.net.FileProblems;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The folder through which a user's processes share one identity. Each listening process keeps a {@link RunningCommand}
 * there, beside a lock that proves that it is alive. Exclusive roles are locks too. An instance is thread-safe, and
 * closing it gives up its record and its roles.
 */
public final class RunningCommands implements AutoCloseable {
    private static final String RECORD = ".record";
    private static final String ALIVE = ".alive";

    private final Path folder;
    private final List<LockFile> locks = new ArrayList<>();
    private @Nullable String ownName;
    private @Nullable RunningCommand published;
    private boolean closed;

    public RunningCommands(UserFolders folders) {
        folder = folders.running();
    }

    /** Takes a role that only one process can have, and returns false if another has it. */
    public synchronized boolean claim(String role) {
        if (closed) {
            return false;
        }
        UserFolders.create(folder);
        Optional<LockFile> lock = LockFile.tryLock(folder.resolve(role + ".lock"));
        lock.ifPresent(locks::add);
        return lock.isPresent();
    }

    /** Returns the records of the other live processes, and removes those of dead ones. */
    public synchronized List<RunningCommand> others() {
        List<RunningCommand> all = new ArrayList<>();
        for (String name : names()) {
            if (name.equals(ownName)) {
                continue;
            }
            if (LockFile.isHeld(folder.resolve(name + ALIVE))) {
                read(name).ifPresent(all::add);
            } else {
                delete(name);
            }
        }
        return all;
    }

    private List<String> names() {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> name.endsWith(RECORD))
                    .map(name -> name.substring(0, name.length() - RECORD.length()))
                    .sorted()
                    .toList();
        } catch (IOException noFolder) {
            return List.of();
        }
    }

    private Optional<RunningCommand> read(String name) {
        try (Reader text = Files.newBufferedReader(folder.resolve(name + RECORD))) {
            return Optional.of(RunningCommand.decode(text));
        } catch (IOException | IllegalArgumentException | PeerException endedOrOfAnotherRelease) {
            return Optional.empty();
        }
    }

    /** Writes this process's record, if it has changed. */
    public synchronized void publish(RunningCommand record) {
        if (closed || record.equals(published)) {
            return;
        }
        String name = ownName;
        if (name == null) {
            UserFolders.create(folder);
            name = UUID.randomUUID().toString();
            locks.add(LockFile.lock(folder.resolve(name + ALIVE)));
            ownName = name;
        }
        try {
            Path next = Files.writeString(folder.resolve(name + ".new"), record.encode());
            Files.move(next, folder.resolve(name + RECORD), StandardCopyOption.ATOMIC_MOVE);
            published = record;
        } catch (IOException e) {
            throw new PeerException(
                    PeerException.Code.STORAGE, "cannot write to " + folder + ": " + FileProblems.text(e), e);
        }
    }

    private void delete(String name) {
        try {
            Files.deleteIfExists(folder.resolve(name + RECORD));
            Files.deleteIfExists(folder.resolve(name + ALIVE));
        } catch (IOException e) {
            // A record without a held lock is ignored.
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        locks.forEach(LockFile::close);
        if (ownName != null) {
            delete(ownName);
        }
    }
}

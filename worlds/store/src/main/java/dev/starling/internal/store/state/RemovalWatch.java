package dev.starling.internal.store.state;

import dev.starling.internal.store.disk.FileTrees;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the files that a peer uses after its state folder was restored. A recursive removal deletes the lock file at
 * any point of its work, so it may go on to delete what was restored. Outside that period, the watch costs nothing.
 * Any thread may add or remove a file; only the store's thread calls the other methods.
 */
final class RemovalWatch {
    /** The time without a further loss after which the removal counts as finished. */
    static final long DURATION_NS = 60_000_000_000L;

    private final Set<Path> files = ConcurrentHashMap.newKeySet();
    private volatile boolean active;
    private long startedNs;
    private @Nullable Path suspected;

    /** Starts a new period, and forgets the files of the previous one. */
    void start(long nowNs) {
        files.clear();
        suspected = null;
        startedNs = nowNs;
        active = true;
    }

    /** Notes that the peer relies on a file that exists. */
    void add(Path file) {
        if (active) {
            files.add(file);
        }
    }

    /** Notes that the peer itself has deleted or renamed a file. */
    void remove(Path file) {
        files.remove(file);
    }

    /** Notes, also outside the period, that a write has not found its file. The disk may only have been absent for a moment. */
    void suspect(Path file) {
        suspected = file;
    }

    /** Returns whether a tracked or suspected file is missing. If none is, the watch ends once its period is over. */
    boolean hasMissingFile(long nowNs) throws IOException {
        if (suspected != null && !FileTrees.exists(suspected)) {
            return true;
        }
        suspected = null;
        if (!active) {
            return false;
        }
        for (Path file : files) {
            if (!FileTrees.exists(file)) {
                return true;
            }
        }
        if (nowNs - startedNs >= DURATION_NS) {
            active = false;
            files.clear();
        }
        return false;
    }
}

package dev.starling.internal.transfer.disk;

import dev.starling.internal.store.disk.FileProblems;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Detects changes to files that are being served, which would otherwise make the peer send corrupt pieces. Thread-safe.
 */
public final class ChangeDetector {
    /** The interval between checks of one file. A check costs a tenth as much as sending a block. */
    private static final long CHECK_INTERVAL_NS = 100_000_000;

    private static final class State {
        volatile FileStamp stamp;
        volatile long checkedNs;

        State(FileStamp stamp, long nowNs) {
            this.stamp = stamp;
            checkedNs = nowNs;
        }
    }

    private final Map<Path, State> states = new HashMap<>();
    private final LongSupplier clockNs;

    /**
     * Records the current state of the files.
     *
     * @param clockNs the monotonic clock that spaces the checks
     */
    public ChangeDetector(Iterable<Path> files, LongSupplier clockNs) throws IOException {
        this.clockNs = clockNs;
        for (Path file : files) {
            states.put(file, new State(FileStamp.of(file), clockNs.getAsLong() - CHECK_INTERVAL_NS));
        }
    }

    /**
     * Checks a file, unless it was checked recently.
     *
     * @throws PeerException with STORAGE if the file has changed
     */
    public void check(Path file) {
        State state = states.get(file);
        long nowNs = clockNs.getAsLong();
        if (state == null || nowNs - state.checkedNs < CHECK_INTERVAL_NS) {
            return;
        }
        try {
            FileStamp now = FileStamp.of(file);
            if (!now.hasSameContent(state.stamp)) {
                throw new PeerException(
                        PeerException.Code.STORAGE,
                        file + " has changed since it was first read; start again when it no longer changes");
            }
            state.stamp = now;
            state.checkedNs = nowNs;
        } catch (IOException e) {
            throw new PeerException(PeerException.Code.STORAGE, "cannot read " + file + ": " + FileProblems.text(e), e);
        }
    }
}

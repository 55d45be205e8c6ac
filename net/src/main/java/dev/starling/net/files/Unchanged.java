package dev.starling.net.files;

import dev.starling.net.FileProblems;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/** Files that others are given as long as they stay what they were: whoever changes one would have wrong pieces given away in good faith. From several threads. */
final class Unchanged {
    /** To look at a file takes a tenth of the time that it takes to give a block of it away. */
    private static final long EVERY_NS = 100_000_000;

    private static final class State {
        volatile FileStamp stamp;
        volatile long lookedNs;

        State(FileStamp stamp, long nowNs) {
            this.stamp = stamp;
            lookedNs = nowNs;
        }
    }

    private final Map<Path, State> states = new HashMap<>();
    private final LongSupplier clockNs;

    /** @param clockNs tells how long ago a file was looked at */
    Unchanged(Iterable<Path> files, LongSupplier clockNs) throws IOException {
        this.clockNs = clockNs;
        for (Path file : files) {
            states.put(file, new State(FileStamp.of(file), clockNs.getAsLong() - EVERY_NS));
        }
    }

    /**
     * Looks at a file again, unless that was done just now.
     *
     * @throws PeerException with STORAGE where it is no longer what it was
     */
    void check(Path file) {
        State state = states.get(file);
        long nowNs = clockNs.getAsLong();
        if (state == null || nowNs - state.lookedNs < EVERY_NS) {
            return;
        }
        try {
            FileStamp now = FileStamp.of(file);
            if (!now.hasSameContent(state.stamp)) {
                throw new PeerException(PeerException.Code.STORAGE, file + " has changed meanwhile");
            }
            state.stamp = now;
            state.lookedNs = nowNs;
        } catch (IOException e) {
            throw new PeerException(PeerException.Code.STORAGE, "cannot read " + file + ": " + FileProblems.text(e), e);
        }
    }
}

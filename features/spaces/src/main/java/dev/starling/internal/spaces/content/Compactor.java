package dev.starling.internal.spaces.content;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.internal.core.util.Nanos;
import dev.starling.internal.spaces.sync.Replica;
import dev.starling.spaces.Role;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides when an administrator's device compacts: when the history has doubled, when a replica is short of room, or when a document has lost a
 * reference to a file. The pause between two checks grows with the space, so their cost stays a small share. This class is not thread-safe.
 */
public final class Compactor {
    private static final long PAUSE_NS = 60 * Nanos.SECOND;
    private static final long PAUSE_NS_PER_BYTE = Nanos.SECOND / 20_000;
    private static final long SMALL_BYTES = 1 << 20;

    private final Replica replica;
    private final OwnFeeds own;
    private final Contents contents;

    private long deadlineNs = Env.NEVER;
    private boolean running;
    private boolean probing;
    private boolean freesFile;
    private boolean neighbourIsFull;
    /** The latest part that has been checked for lost references. */
    private long probed;

    /** The latest part that a whole attempt has included. */
    private long attempted;

    private long startSequence;
    private Bytes epoch = Bytes.EMPTY;

    public Compactor(Replica replica, OwnFeeds own, Contents contents) {
        this.replica = replica;
        this.own = own;
        this.contents = contents;
    }

    /** Returns the time at which {@link #start} must be called. The driver asks after each change. */
    public long deadlineNs(long nowNs) {
        if (!running && !epoch.equals(replica.roster().epoch())) {
            // A removal ends a pending compaction, and may change what the documents contain.
            epoch = replica.roster().epoch();
            probed = 0;
            attempted = 0;
        }
        boolean mayStart = !running
                && (probed < contents.sequence() || freesFile || (neighbourIsFull && attempted < contents.sequence()))
                && replica.feeds().compactions().pending().isEmpty()
                && replica.seat()
                        .filter(seat -> seat.role() == Role.ADMINISTRATOR)
                        .isPresent();
        if (!mayStart) {
            deadlineNs = Env.NEVER;
        } else if (deadlineNs == Env.NEVER) {
            long pauseNs = freesFile ? 0 : PAUSE_NS + replica.bytes() * PAUSE_NS_PER_BYTE;
            // Several administrators should not all do the same.
            deadlineNs = nowNs + pauseNs + replica.random().nextLong(pauseNs / 2 + 1);
        }
        return deadlineNs;
    }

    /** Notes that a neighbour has refused commits for its quota. */
    public void onNeighbourFull() {
        neighbourIsFull = true;
    }

    /** Returns an attempt that a user has asked for. The caller publishes it. */
    public Compaction whole(boolean discarding) {
        return attempt(parts -> true, discarding);
    }

    private Compaction attempt(Predicate<List<Part>> wanted, boolean discarding) {
        own.flush();
        contents.update();
        return new Compaction(replica, own, contents, wanted, discarding);
    }

    /** Returns the attempt that is due, if any. The caller runs it, and then passes it to {@link #finish}. */
    public Optional<Compaction> start(long nowNs) {
        if (nowNs < deadlineNs(nowNs)) {
            return Optional.empty();
        }
        long newBytes = 0;
        long oldBytes = 0;
        for (List<Part> parts : contents.parts().values()) {
            for (Part part : parts) {
                boolean isNew = !part.isSnapshot() && part.sequence() > attempted;
                newBytes += isNew ? part.weight() : 0;
                oldBytes += isNew ? 0 : part.weight();
            }
        }
        long tolerated = neighbourIsFull ? 0 : Math.min(Math.max(SMALL_BYTES, oldBytes), replica.freeBytes());
        probing = !freesFile && newBytes <= tolerated;
        running = true;
        freesFile = false;
        neighbourIsFull = false;
        startSequence = contents.sequence();
        return Optional.of(attempt(parts -> !probing || mayHaveLostReference(parts), /* discarding= */ false));
    }

    private boolean mayHaveLostReference(List<Part> parts) {
        return parts.getLast().sequence() > probed
                && parts.stream().flatMap(Part::pins).findAny().isPresent();
    }

    /** Publishes an attempt if it pays. One that is outdated is repeated later. */
    public void finish(Compaction attempt) {
        running = false;
        if (!attempt.isReady()) {
            probed = 0;
            return;
        }
        probed = startSequence;
        if (probing) {
            freesFile = attempt.dropsReference();
            return;
        }
        attempted = startSequence;
        if (attempt.pays()) {
            attempt.publish();
        }
    }
}

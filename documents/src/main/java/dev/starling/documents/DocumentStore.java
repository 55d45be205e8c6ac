package dev.starling.documents;

import dev.starling.core.Bytes;
import dev.starling.document.Document;
import dev.starling.document.wire.MalformedUpdate;
import dev.starling.peer.journal.Journal;
import java.util.OptionalLong;

/**
 * Persists one document as a journal of updates. All methods are called under the document's lock.
 *
 * <p>Each update is written once. Whenever the journal has doubled, the document is encoded, and that snapshot replaces the journal only if
 * it is much smaller. Both the bytes written and the CPU time are therefore linear in the edits.
 */
final class DocumentStore {
    private static final long FIRST_CHECK_BYTES = 64 << 10;
    /** An open document's journal is compacted when a snapshot is this many times smaller. */
    private static final int COMPACTION_GAIN = 4;

    private static final int COMPACTION_GAIN_AT_CLOSE = 2;
    /** A snapshot up to this size is always written at close, which also removes deleted content from the disk. */
    private static final int SMALL_SNAPSHOT_BYTES = 1 << 20;

    private final Shelves shelves;
    private final String name;
    private final Journal journal;
    private final Document document;
    private final Troubles troubles;

    private long storedBytes;
    private long nextCheckBytes;
    private boolean changed;
    /** Whether the journal lacks an update, so that only a snapshot can complete it. */
    private boolean incomplete;
    /** The document's weight when a snapshot was last refused. Another attempt is useless until it is lighter. */
    private long refusedWeight = Long.MAX_VALUE;

    private Troubles.Kind refusal = Troubles.Kind.TOO_LONG_TO_KEEP;
    private boolean closed;

    /**
     * Loads the stored updates into the document, which has no listeners yet.
     *
     * @param guestBytesMax see {@link Shelves#open}
     */
    DocumentStore(Shelves shelves, Room room, OptionalLong guestBytesMax, Document document, Troubles troubles) {
        this.shelves = shelves;
        this.document = document;
        this.troubles = troubles;
        name = Shelves.nameOf(room);
        journal = shelves.open(name, guestBytesMax);
        long weightMax = document.weightMax();
        // Local edits may have grown the document beyond the limit for remote updates.
        document.weightMax(Long.MAX_VALUE);
        journal.entries().forEach(this::load);
        document.weightMax(weightMax);
        scheduleCheck();
    }

    private void load(Bytes update) {
        storedBytes += storedSize(update.length());
        try {
            document.apply(update.shared());
        } catch (MalformedUpdate damaged) {
            troubles.tell(Troubles.Kind.DAMAGED);
        }
    }

    private static long storedSize(int length) {
        return (long) length + Journal.ENTRY_OVERHEAD_BYTES;
    }

    private void scheduleCheck() {
        nextCheckBytes = Math.max(FIRST_CHECK_BYTES, 2 * storedBytes);
    }

    void append(byte[] update) {
        changed = true;
        long bytes = storedBytes + storedSize(update.length);
        if (closed) {
            incomplete = true;
        } else if (!incomplete && shelves.takes(name, bytes) && journal.append(Bytes.of(update))) {
            storedBytes = bytes;
            if (storedBytes >= nextCheckBytes) {
                compact(COMPACTION_GAIN, 0);
            }
        } else {
            incomplete = true;
            if (document.weight() < refusedWeight) {
                write(document.state());
            } else {
                troubles.tell(refusal);
            }
        }
    }

    /** Returns whether every update was passed to the store. */
    boolean isComplete() {
        return !incomplete && !journal.isLost();
    }

    /** Writes the document again if its files were removed while it was open, and returns whether it did. */
    boolean restoreIfLost() {
        if (closed || incomplete || !journal.isLost()) {
            return false;
        }
        incomplete = true;
        write(document.state());
        return true;
    }

    /** Removes the quota for browsers' rooms from this document, because the local application has opened it too. */
    void adopt() {
        shelves.adopt(name);
        if (incomplete && refusal == Troubles.Kind.NO_ROOM_TO_KEEP) {
            write(document.state());
        }
    }

    private void compact(int gain, int alwaysUpToBytes) {
        byte[] snapshot = document.state();
        if (snapshot.length <= alwaysUpToBytes || (long) snapshot.length * gain <= storedBytes) {
            write(snapshot);
        }
        scheduleCheck();
    }

    private void write(byte[] snapshot) {
        boolean withinQuota = shelves.takes(name, storedSize(snapshot.length));
        if (withinQuota && journal.replace(Bytes.wrap(snapshot))) {
            storedBytes = storedSize(snapshot.length);
            scheduleCheck();
            changed = false;
            incomplete = false;
            refusedWeight = Long.MAX_VALUE;
            troubles.kept();
        } else if (incomplete) {
            refusedWeight = document.weight();
            refusal = withinQuota ? Troubles.Kind.TOO_LONG_TO_KEEP : Troubles.Kind.NO_ROOM_TO_KEEP;
            troubles.tell(refusal);
        }
    }

    void close() {
        if (closed) {
            return;
        }
        if (!isComplete()) {
            incomplete = true;
            write(document.state());
        } else if (changed) {
            compact(COMPACTION_GAIN_AT_CLOSE, SMALL_SNAPSHOT_BYTES);
        }
        closed = true;
        shelves.close(name);
    }
}

package dev.starling.documents;

import dev.starling.core.Bytes;
import dev.starling.document.Document;
import dev.starling.document.Updates;
import dev.starling.document.wire.MalformedUpdate;
import dev.starling.peer.journal.Journal;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/**
 * Persists one document as a journal of updates. All methods but {@link #recover} are called under the document's lock.
 *
 * <p>Each update is written once. Whenever the journal has doubled, the document is encoded, and that snapshot replaces the journal only if
 * it is much smaller. Both the bytes written and the CPU time are therefore linear in the edits.
 */
final class DocumentStore {
    private static final long FIRST_CHECK_BYTES = 64 << 10;
    private static final Duration REREAD_INTERVAL = Duration.ofSeconds(2);

    /** An open document's journal is compacted when a snapshot is this many times smaller. */
    private static final int COMPACTION_GAIN = 4;

    private static final int COMPACTION_GAIN_AT_CLOSE = 2;
    /** A snapshot up to this size is always written at close, which also removes deleted content from the disk. */
    private static final int SMALL_SNAPSHOT_BYTES = 1 << 20;

    private static final long MEASURED_FROM_BYTES = 4 << 20;
    private static final byte[] EMPTY_VECTOR = {0};

    private final DocumentJournals journals;
    private final String name;
    private final Journal journal;
    private final Document document;
    private final ProblemReporter problems;

    private long storedBytes;
    private long nextCheckBytes;
    private boolean changed;
    /** Whether the journal lacks an update, so that only a snapshot can complete it. */
    private boolean incomplete;
    /** The document's weight when a snapshot was last refused. Another attempt is useless until it is lighter. */
    private long refusedWeight = Long.MAX_VALUE;

    private ProblemReporter.Kind refusal = ProblemReporter.Kind.TOO_LONG_TO_KEEP;
    private volatile boolean closed;

    /**
     * Loads the stored updates into the document, which has no listeners yet.
     *
     * @param guestBytesMax see {@link DocumentJournals#open}
     */
    DocumentStore(
            DocumentJournals journals,
            DocumentKeys keys,
            OptionalLong guestBytesMax,
            Document document,
            ProblemReporter problems) {
        this.journals = journals;
        this.document = document;
        this.problems = problems;
        name = DocumentJournals.nameOf(keys);
        journal = journals.open(name, guestBytesMax);
        load(journal.entries());
    }

    private void load(List<Bytes> updates) {
        long weightMax = document.memoryBytesMax();
        // Local edits may have grown the document beyond the limit for remote updates.
        document.memoryBytesMax(Long.MAX_VALUE);
        updates.forEach(this::load);
        document.memoryBytesMax(weightMax);
        scheduleCheck();
    }

    private void load(Bytes update) {
        storedBytes += storedSize(update.length());
        try {
            document.apply(update.backingArray());
        } catch (MalformedUpdate damaged) {
            problems.report(ProblemReporter.Kind.DAMAGED);
        }
    }

    /** If the journal could not be read, starts a task that keeps trying. Its updates then reach observers and peers as one change. */
    void recover(ProtocolHost host) {
        if (journal.hasUnread()) {
            host.spawn("journal recovery", () -> rereadUntilLoaded(host));
        }
    }

    private void rereadUntilLoaded(ProtocolHost host) {
        while (journal.hasUnread()) {
            host.pending().await(REREAD_INTERVAL);
            if (closed) {
                return;
            }
            // Only the transaction takes the document's lock, so a slow disk blocks no edit.
            journal.reread()
                    .ifPresent(updates -> document.transact(this, () -> {
                        if (!closed) {
                            load(updates);
                            journal.markRead();
                            problems.reportLoaded();
                        }
                    }));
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
        } else if (!incomplete && journals.reserve(name, bytes) && journal.append(Bytes.of(update))) {
            storedBytes = bytes;
            if (storedBytes >= nextCheckBytes) {
                compact(COMPACTION_GAIN, 0);
            }
        } else {
            incomplete = true;
            if (document.memoryBytes() < refusedWeight) {
                write(document.encodeState());
            } else {
                problems.report(refusal);
            }
        }
    }

    /** Returns whether every update was passed to the store. */
    boolean isComplete() {
        return !incomplete && !journal.isLost();
    }

    /** Returns how often the document's files were removed while it was open. */
    long losses() {
        return journal.losses();
    }

    /** Writes the document again if its files were removed while it was open. */
    void restoreIfLost() {
        if (!closed && !incomplete && journal.isLost()) {
            incomplete = true;
            write(document.encodeState());
        }
    }

    /** Removes the quota for browsers' rooms from this document, because the local application has opened it too. */
    void adopt() {
        journals.adopt(name);
        if (incomplete && refusal == ProblemReporter.Kind.NO_ROOM_TO_KEEP) {
            write(document.encodeState());
        }
    }

    private void compact(int gain, int alwaysUpToBytes) {
        long bytesMax = Math.max(alwaysUpToBytes, storedBytes / gain);
        // A large document is measured first, so that it is not copied only to find that a snapshot gains nothing.
        if (storedBytes < MEASURED_FROM_BYTES || !Updates.differenceExceeds(document, EMPTY_VECTOR, bytesMax)) {
            byte[] snapshot = document.encodeState();
            if (snapshot.length <= bytesMax) {
                write(snapshot);
            }
        }
        scheduleCheck();
    }

    private void write(byte[] snapshot) {
        boolean withinQuota = journals.reserve(name, storedSize(snapshot.length));
        if (withinQuota && journal.replace(Bytes.wrap(snapshot))) {
            storedBytes = storedSize(snapshot.length);
            scheduleCheck();
            changed = false;
            incomplete = false;
            refusedWeight = Long.MAX_VALUE;
            problems.reportRecovery();
        } else if (incomplete) {
            refusedWeight = document.memoryBytes();
            refusal = withinQuota ? ProblemReporter.Kind.TOO_LONG_TO_KEEP : ProblemReporter.Kind.NO_ROOM_TO_KEEP;
            problems.report(refusal);
        }
    }

    void close() {
        if (closed) {
            return;
        }
        if (!isComplete()) {
            incomplete = true;
            write(document.encodeState());
        } else if (changed) {
            compact(COMPACTION_GAIN_AT_CLOSE, SMALL_SNAPSHOT_BYTES);
        }
        closed = true;
        journals.close(name);
    }
}

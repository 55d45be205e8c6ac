package dev.starling.documents;

import static dev.starling.internal.documents.sync.DocumentAccess.CRDT;

import dev.starling.core.Bytes;
import dev.starling.document.Document;
import dev.starling.document.MalformedUpdate;
import dev.starling.internal.documents.sync.UpdateJoiner;
import dev.starling.internal.host.store.Journal;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Persists one document as a journal of updates. Methods are called under the document's lock unless they state otherwise.
 *
 * <p>Each update is written once. Whenever the journal has grown by half, and at the first edit of each run, the document is
 * measured, and a snapshot replaces the journal if it is at most half as large. Both the bytes written and the CPU time are
 * therefore linear in the edits, and the journal is at most three times as large as the document was at the last check.
 *
 * <p>Each update goes to the journal at once. Short ones are joined while they wait there for an earlier write.
 */
final class DocumentStore {
    private static final long FIRST_CHECK_BYTES = 64 << 10;
    static final Duration REREAD_INTERVAL = Duration.ofSeconds(2);

    /** A journal is compacted when a snapshot is this many times smaller. */
    private static final int COMPACTION_GAIN = 2;

    /** A snapshot up to this size is always written at close, which also removes deleted content from the disk. */
    private static final int SMALL_SNAPSHOT_BYTES = 1 << 20;

    /** Updates are joined up to about this size, so that a damaged entry still loses little. */
    private static final int JOINED_BYTES = 1 << 10;

    private static final long MEASURED_FROM_BYTES = 4 << 20;
    private static final byte[] EMPTY_VECTOR = {0};

    /** The prefix of an update that is held back. No update starts with it, because it would be a count of more than 64 bits. */
    private static final Bytes HELD = Bytes.fromHex("fe".repeat(10));

    private final DocumentJournals journals;
    private final String name;
    private final Journal journal;
    private final Document document;
    private final ProblemReporter problems;
    private final long queueBytesMax;

    private long storedBytes;
    private long nextCheckBytes = FIRST_CHECK_BYTES;
    /** The number of short updates at the end of the journal that have not been joined. */
    private int unjoined;

    private long unjoinedBytes;
    private boolean changed;
    private boolean damaged;
    /** Whether the journal lacks an update, so that only a snapshot can complete it. */
    private boolean incomplete;
    /** Whether the journal is incomplete because the disk has fallen behind. The snapshot waits until it has caught up. */
    private boolean behind;
    /** The largest single write since the journal's queue was empty, which the limit of that queue does not count. */
    private long largestQueuedBytes;
    /** The document's weight when a snapshot was last refused. Another attempt is useless until it is lighter. */
    private long refusedWeight = Long.MAX_VALUE;

    /** Numbers the states of the document. The loaded one counts too, because a killed process may not have synced it. */
    private final AtomicLong version = new AtomicLong(1);

    private final AtomicLong durableVersion = new AtomicLong();

    private volatile boolean closed;

    /**
     * Loads the stored updates into the document, which has no listeners yet.
     *
     * @param guestBytesMax see {@link DocumentJournals#open}
     * @param queueBytesMax the size of the updates that may wait in memory for the disk
     */
    DocumentStore(
            DocumentJournals journals,
            DocumentKeys keys,
            OptionalLong guestBytesMax,
            Document document,
            ProblemReporter problems,
            long queueBytesMax) {
        this.journals = journals;
        this.document = document;
        this.problems = problems;
        this.queueBytesMax = queueBytesMax;
        name = DocumentJournals.nameOf(keys);
        journal = journals.open(name, guestBytesMax);
        withoutMemoryLimit(() -> journal.read(new Loader()));
        if (damaged) {
            // The store copies the damaged file aside first, and the next start finds an intact one.
            write(snapshot());
        }
    }

    private final class Loader implements Journal.Reader {
        /** Whether entries may be missing. The deletions of later ones must then not be applied without their insertions. */
        private boolean hasGaps;

        @Override
        public void onDamage(boolean repaired) {
            damaged = true;
            hasGaps |= !repaired;
            problems.report(repaired ? ProblemReporter.Kind.REPAIRED : ProblemReporter.Kind.DAMAGED);
        }

        @Override
        public void onEntry(Bytes entry) {
            storedBytes += storedSize(List.of(entry));
            try {
                if (entry.length() > HELD.length()
                        && entry.slice(0, HELD.length()).equals(HELD)) {
                    document.apply(entry.slice(HELD.length(), entry.length()).backingArray());
                } else if (hasGaps) {
                    document.apply(entry.backingArray());
                } else {
                    // A snapshot of an earlier release includes the structs that were pending.
                    CRDT.applyPartially(document, entry.backingArray(), null);
                }
            } catch (MalformedUpdate invalid) {
                problems.report(ProblemReporter.Kind.DAMAGED);
            }
        }
    }

    /** A run with a larger heap or limit may have stored the document. */
    private void withoutMemoryLimit(Runnable loading) {
        long weightMax = document.memoryBytesMax();
        document.memoryBytesMax(Long.MAX_VALUE);
        try {
            loading.run();
        } finally {
            document.memoryBytesMax(weightMax);
        }
    }

    /**
     * If the journal could not be read, starts a task that keeps trying. Its updates then reach observers and peers as one change.
     * It needs no lock.
     */
    void recover(ProtocolHost host) {
        if (journal.status().unread()) {
            problems.report(ProblemReporter.Kind.UNREADABLE);
            host.spawn("journal recovery", () -> rereadUntilLoaded(host));
        }
    }

    private void rereadUntilLoaded(ProtocolHost host) {
        while (journal.status().unread()) {
            host.pending().await(REREAD_INTERVAL);
            if (closed) {
                return;
            }
            // Only the transaction takes the document's lock, so a slow disk blocks no edit.
            journal.retryRead((updates, merged) -> document.transact(this, () -> {
                if (!closed) {
                    withoutMemoryLimit(() -> updates.forEach(new Loader()::onEntry));
                    merged.run();
                    problems.reportLoaded();
                }
            }));
        }
    }

    private static long storedSize(List<Bytes> entries) {
        long bytes = 0;
        for (Bytes entry : entries) {
            bytes += entry.length() + Journal.ENTRY_OVERHEAD_BYTES;
        }
        return bytes;
    }

    private void scheduleCheck() {
        nextCheckBytes = Math.max(FIRST_CHECK_BYTES, storedBytes + storedBytes / 2);
    }

    /** Stores the parts of one transaction. */
    void append(List<byte[]> parts) {
        append(parts, parts.size() == 1 && parts.getFirst().length < JOINED_BYTES);
    }

    private void append(List<byte[]> parts, boolean joinable) {
        changed = true;
        version.incrementAndGet();
        List<Bytes> entries = parts.size() == 1
                ? List.of(Bytes.wrap(parts.getFirst()))
                : parts.stream().map(Bytes::wrap).toList();
        long size = storedSize(entries);
        behind |= !incomplete && !hasRoomInQueue(size);
        if (closed || behind) {
            incomplete = true;
        } else if (!incomplete && journals.reserve(name, storedBytes + size) && journal.append(entries)) {
            storedBytes += size;
            if (joinable) {
                joinIfDue(parts.getFirst().length);
            } else {
                endJoining();
            }
            if (storedBytes >= nextCheckBytes) {
                compact(0);
            }
        } else {
            incomplete = true;
            if (document.memoryBytes() < refusedWeight) {
                write(snapshot());
            } else {
                problems.report(ProblemReporter.Kind.NO_ROOM_TO_KEEP);
            }
        }
    }

    /** Stores an update that the document holds back. */
    void appendHeld(byte[] update) {
        append(List.of(Bytes.concat(HELD, Bytes.wrap(update)).backingArray()), /* joinable= */ false);
    }

    private void joinIfDue(int appendedBytes) {
        unjoined++;
        unjoinedBytes += appendedBytes;
        if (unjoinedBytes >= JOINED_BYTES) {
            storedBytes -= journal.joinLast(
                    unjoined,
                    updates -> Bytes.wrap(UpdateJoiner.join(
                            updates.stream().map(Bytes::backingArray).toList())));
            endJoining();
        }
    }

    private void endJoining() {
        unjoined = 0;
        unjoinedBytes = 0;
    }

    private boolean hasRoomInQueue(long size) {
        long queued = journal.status().queuedBytes();
        largestQueuedBytes = Math.max(queued == 0 ? 0 : largestQueuedBytes, size);
        return queued + size - largestQueuedBytes <= queueBytesMax;
    }

    /** Returns whether every update was passed to the store. */
    boolean isComplete() {
        return !incomplete && !journal.status().lost();
    }

    /** Returns whether updates were left out until the disk has caught up. */
    boolean isBehind() {
        return behind;
    }

    /** Returns whether entries wait for the disk. It needs no lock. */
    boolean isWriting() {
        return journal.status().queuedBytes() > 0;
    }

    /** Makes the store's next commit cover all of the journal, and returns the argument for {@link #onDurable}. */
    long beginFlush() {
        journal.verify();
        return version.get();
    }

    /** Records that a flush has succeeded. It needs no lock. */
    void onDurable(long flushedVersion) {
        durableVersion.accumulateAndGet(flushedVersion, Math::max);
    }

    /** Returns whether a flush has covered the present state. It needs no lock. */
    boolean isDurable() {
        return durableVersion.get() == version.get();
    }

    /** Returns how often the document's files were removed while it was open. */
    long losses() {
        return journal.status().losses();
    }

    /** Writes the document again if its files were removed while it was open, or if the disk has caught up. */
    void restore() {
        if (!closed && (behind ? !isWriting() : !incomplete && journal.status().lost())) {
            incomplete = true;
            write(snapshot());
        }
    }

    /** Removes the quota for browsers' rooms from this document, because the local application has opened it too. */
    void adopt() {
        journals.adopt(name);
        if (incomplete) {
            write(snapshot());
        }
    }

    private List<Bytes> snapshot() {
        List<Bytes> entries = new ArrayList<>();
        CRDT.stateInParts(document).forEach(part -> entries.add(Bytes.wrap(part)));
        CRDT.heldUpdates(document).forEach(update -> entries.add(Bytes.concat(HELD, update)));
        // Without any entry, the journal would be deleted with its damaged copies.
        return entries.isEmpty() ? List.of(Bytes.wrap(document.encodeState())) : entries;
    }

    private void compact(int alwaysUpToBytes) {
        long bytesMax = Math.max(alwaysUpToBytes, storedBytes / COMPACTION_GAIN);
        // A large document is measured first, so that it is not copied only to find that a snapshot gains nothing.
        if (storedBytes < MEASURED_FROM_BYTES || !CRDT.differenceExceeds(document, EMPTY_VECTOR, bytesMax)) {
            List<Bytes> snapshot = snapshot();
            if (storedSize(snapshot) <= bytesMax) {
                write(snapshot);
            }
        }
        scheduleCheck();
    }

    private void write(List<Bytes> snapshot) {
        long size = storedSize(snapshot);
        behind = false;
        if (journals.reserve(name, size)) {
            journal.replace(snapshot);
            endJoining();
            storedBytes = size;
            largestQueuedBytes = size;
            scheduleCheck();
            changed = false;
            incomplete = false;
            refusedWeight = Long.MAX_VALUE;
            problems.reportRecovery();
        } else if (incomplete) {
            refusedWeight = document.memoryBytes();
            problems.report(ProblemReporter.Kind.NO_ROOM_TO_KEEP);
        }
    }

    void close() {
        if (closed) {
            return;
        }
        if (!isComplete()) {
            incomplete = true;
            write(snapshot());
        } else if (changed) {
            compact(SMALL_SNAPSHOT_BYTES);
        }
        closed = true;
        journals.close(name);
    }
}

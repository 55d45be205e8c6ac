package dev.starling.internal.store.state;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.host.spi.InternalProtocolStore;
import dev.starling.internal.host.store.AtomicFile;
import dev.starling.internal.host.store.FileJournal;
import dev.starling.internal.host.store.Journal;
import dev.starling.internal.host.store.LateLoad;
import dev.starling.internal.host.store.LogFolder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The persistent store of one protocol, in its own folder: a snapshot file {@code whole}, records in a
 * {@link SegmentLog}, and a {@link FileJournal}. Any thread may change it, and the store's thread writes it.
 */
final class FolderProtocolStore implements InternalProtocolStore {
    private static final String WHOLE = "whole";
    private static final byte[] HEAD = "starling shelf 1\n".getBytes(StandardCharsets.US_ASCII);
    /** The limit on pending changes while the folder is not writable. Beyond it, the oldest are dropped. */
    private static final long WAITING_BYTES_MAX = 4 << 20;

    private static final SegmentLog.Limits LIMITS = new SegmentLog.Limits(1 << 20, 8);

    private final LogFolder folder;
    private final LogFolder files;
    private final AtomicFile file;
    private final FileJournal journal;
    private final RetriedRead<Bytes> blobRead;
    private final RetriedRead<List<Bytes>> recordsRead;
    private final Runnable changed;
    private volatile Consumer<? super String> laterWarnings = warning -> {};
    private final ReentrantLock lock = new ReentrantLock();

    private final List<Bytes> loadedRecords = new ArrayList<>();
    private volatile Bytes snapshot = Bytes.EMPTY;
    private volatile boolean incomplete;
    private volatile boolean damaged;

    /** The pending records: true for an addition, false for a removal. Guarded by the lock. */
    private Map<Bytes, Boolean> waiting = new LinkedHashMap<>();

    private long waitingBytes;
    private @Nullable Bytes pendingSnapshot;
    private long dropped;
    /** Whether changes were dropped that no caller of {@code whenDurable} has learned of. */
    private boolean lost;

    /** The record log. After loading, only the store's thread uses it. */
    private @Nullable SegmentLog log;

    private SegmentLog.@Nullable Tail distrusted;
    private @Nullable Bytes writtenSnapshot;

    /**
     * Creates the store without reading it.
     *
     * @param changed called on any thread when there is something to write; it must not block
     */
    FolderProtocolStore(LogFolder folder, Runnable changed) {
        this.folder = folder;
        this.changed = changed;
        files = folder.subfolder("files");
        file = new AtomicFile(folder, WHOLE);
        journal = new FileJournal(folder, changed, warning -> laterWarnings.accept(warning));
        blobRead = new RetriedRead<>(() -> readWhole(laterWarnings));
        recordsRead = new RetriedRead<>(this::rereadRecords);
    }

    /** Loads the stored state. Damaged data is skipped with a warning. */
    void read(Consumer<? super String> warnings) {
        laterWarnings = warnings;
        try {
            snapshot = blobRead.read();
            SegmentLog found = SegmentLog.open(folder, LIMITS, null);
            found.forEach((key, value) -> loadedRecords.add(Bytes.wrap(value)));
            log = found;
            found.requireReadable();
            SegmentLog.Recovery recovery = found.recovery();
            if (recovery.gaps() > 0 || found.mismatches() > 0) {
                damaged = true;
                warnings.accept("some records in " + folder.path() + " were damaged and are left out; the other "
                        + found.size() + " are intact.");
            }
        } catch (IOException e) {
            incomplete = true;
            recordsRead.markMissed();
            warnings.accept("cannot read " + folder.path() + ": " + StorageProblem.reason(e)
                    + ". Continuing without its content.");
        }
    }

    private List<Bytes> rereadRecords() throws IOException {
        distrust();
        SegmentLog found = log();
        found.requireReadable();
        List<Bytes> records = new ArrayList<>();
        found.forEach((key, value) -> records.add(Bytes.wrap(value)));
        return records;
    }

    @Override
    public void onLateBlob(LateLoad<Bytes> receiver) {
        register(blobRead, receiver);
    }

    @Override
    public void onLateRecords(LateLoad<List<Bytes>> receiver) {
        register(recordsRead, receiver);
    }

    private <T> void register(RetriedRead<T> read, LateLoad<T> receiver) {
        boolean missed = read.deliverTo((stored, merged) -> receiver.merge(stored, () -> {
            merged.run();
            changed.run();
        }));
        if (missed) {
            changed.run();
        }
    }

    /** Returns whether {@link #read} has failed. */
    @Override
    public boolean isIncomplete() {
        return incomplete;
    }

    @Override
    public boolean isDamaged() {
        return damaged;
    }

    private Bytes readWhole(Consumer<? super String> warnings) throws IOException {
        byte[] bytes;
        try {
            bytes = file.read(BLOB_BYTES_MAX + 1024);
        } catch (NoSuchFileException firstRun) {
            return Bytes.EMPTY;
        }
        try {
            int length = AtomicFile.verifiedLength(bytes);
            Bytes content = Bytes.of(bytes, 0, length);
            if (length < HEAD.length || !Bytes.of(bytes, 0, HEAD.length).equals(Bytes.wrap(HEAD))) {
                throw new AtomicFile.CorruptFileException("it has an unsupported version");
            }
            return Bytes.of(content.backingArray(), HEAD.length, length - HEAD.length);
        } catch (AtomicFile.CorruptFileException corrupt) {
            damaged = true;
            warnings.accept(file.path() + " cannot be used (" + corrupt.getMessage() + "); " + file.moveAside()
                    + ". Continuing without it.");
            return Bytes.EMPTY;
        }
    }

    @Override
    public Journal journal() {
        return journal;
    }

    @Override
    public LogFolder files() {
        return files;
    }

    @Override
    public List<Bytes> records() {
        return List.copyOf(loadedRecords);
    }

    @Override
    public Bytes readBlob() {
        return snapshot;
    }

    @Override
    public void add(Bytes record) {
        change(InternalProtocolStore.requireValidRecord(record), true);
    }

    @Override
    public void remove(Bytes record) {
        change(record, false);
    }

    private void change(Bytes record, boolean present) {
        lock.lock();
        try {
            if (waiting.put(record, present) == null) {
                waitingBytes += record.length();
            }
            trim();
        } finally {
            lock.unlock();
        }
        changed.run();
    }

    private void trim() {
        while (waitingBytes > WAITING_BYTES_MAX) {
            Bytes oldest = waiting.keySet().iterator().next();
            waiting.remove(oldest);
            waitingBytes -= oldest.length();
            dropped++;
            lost = true;
        }
    }

    @Override
    public void writeBlob(Bytes content) {
        lock.lock();
        try {
            pendingSnapshot = InternalProtocolStore.requireValidBlob(content);
            snapshot = content;
        } finally {
            lock.unlock();
        }
        changed.run();
    }

    // ---- the store's thread ----

    /** Repeats the failed reads that are due, or that precede a write after a failure of the disk. */
    void retryReads(long nowNs, boolean atOnce) {
        blobRead.retry(nowNs, atOnce);
        recordsRead.retry(nowNs, atOnce);
    }

    long wakeAtNs() {
        return Math.min(blobRead.wakeAtNs(), recordsRead.wakeAtNs());
    }

    /** Tests whether any change is pending. */
    boolean isWaiting() {
        lock.lock();
        try {
            return !waiting.isEmpty() || pendingSnapshot != null || journal.isWaiting();
        } finally {
            lock.unlock();
        }
    }

    /** Returns whether changes were dropped since the last call. */
    boolean takeLoss() {
        lock.lock();
        try {
            boolean was = lost;
            lost = false;
            return was;
        } finally {
            lock.unlock();
        }
    }

    /** Returns the number of changes that were dropped because too many were pending. */
    long dropped() {
        lock.lock();
        try {
            return dropped;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Makes the pending changes durable. After a failure, they are pending again.
     *
     * @return false if they must wait until the stored snapshot has been read and merged
     */
    boolean write() throws IOException {
        Map<Bytes, Boolean> records;
        Bytes whole;
        lock.lock();
        try {
            if (pendingSnapshot != null && blobRead.holdsWrites()) {
                return false;
            }
            records = waiting;
            whole = pendingSnapshot;
            waiting = new LinkedHashMap<>();
            waitingBytes = 0;
            pendingSnapshot = null;
        } finally {
            lock.unlock();
        }
        boolean done = false;
        try {
            // A new snapshot in the journal must be durable before the snapshot file and the records that it replaces
            // are removed.
            journal.write();
            // The snapshot is written first, because it may hold the only copy of the removed records' content.
            if (whole != null) {
                blobRead.preserve(file, laterWarnings);
                Bytes content = Bytes.concat(Bytes.wrap(HEAD), whole);
                file.replace(Bytes.concat(
                                content, Bytes.wrap(AtomicFile.checksumLine(content.backingArray(), content.length())))
                        .backingArray());
                writtenSnapshot = whole;
            }
            writeRecords(records, whole != null);
            done = true;
            return true;
        } finally {
            if (!done) {
                requeue(records, whole);
            }
        }
    }

    /**
     * Writes the record changes.
     *
     * @param replaced whether the snapshot is new; if it has superseded all records, their files are deleted
     */
    private void writeRecords(Map<Bytes, Boolean> records, boolean replaced) throws IOException {
        if (records.isEmpty()) {
            return;
        }
        for (Map.Entry<Bytes, Boolean> record : records.entrySet()) {
            if (!record.getValue()) {
                log().remove(Bytes.wrap(Hashes.sha256(record.getKey().backingArray())));
            }
        }
        if (replaced && log().isKnownEmpty() && log().diskBytes() > 0) {
            deleteLog();
        }
        for (Map.Entry<Bytes, Boolean> record : records.entrySet()) {
            if (record.getValue()) {
                log().append(record.getKey().toArray());
            }
        }
        log().force();
    }

    private SegmentLog log() throws IOException {
        SegmentLog open = log;
        if (open == null) {
            open = SegmentLog.open(folder, LIMITS, distrusted);
            log = open;
        }
        return open;
    }

    /** Deletes the segments oldest first, so that no record outlives its tombstone. */
    private void deleteLog() throws IOException {
        log().force();
        close();
        distrusted = null;
        if (folder.names().contains(SyncedLength.NAME)) {
            folder.delete(SyncedLength.NAME);
            folder.force();
        }
        for (String name : folder.names()) {
            if (Segment.number(name).isPresent()) {
                if (damaged) {
                    folder.rename(name, new AtomicFile(folder, name).damagedName());
                } else {
                    folder.delete(name);
                }
                folder.force();
            }
        }
    }

    /** Closes a store that is fully written and no longer used. An empty store's folder is deleted. */
    void release(Consumer<? super String> warnings) {
        try {
            if (writtenSnapshot != null && writtenSnapshot.isEmpty() && log().isKnownEmpty()) {
                deleteLog();
                folder.delete(WHOLE);
                if (folder.names().isEmpty()) {
                    folder.remove();
                }
            }
        } catch (IOException e) {
            warnings.accept("cannot remove " + folder.path() + ", which is not needed any more: "
                    + StorageProblem.reason(e) + ".");
        } finally {
            close();
        }
    }

    /** Requeues a batch after a failed write. Newer changes take precedence. */
    private void requeue(Map<Bytes, Boolean> records, @Nullable Bytes whole) {
        lock.lock();
        try {
            records.putAll(waiting);
            waiting = records;
            waitingBytes = records.keySet().stream().mapToLong(Bytes::length).sum();
            pendingSnapshot = pendingSnapshot == null ? whole : pendingSnapshot;
            trim();
        } finally {
            lock.unlock();
        }
    }

    /** Closes the log after a failure, because its last writes may be lost. The next write reopens it. */
    void distrust() {
        SegmentLog failed = log;
        if (failed != null) {
            distrusted = failed.tail() == null ? distrusted : failed.tail();
            close();
        }
    }

    /** Resets the file state after the folder was removed and has been created again. */
    void renewed() {
        journal.renewed();
        close();
        distrusted = null;
        lock.lock();
        try {
            pendingSnapshot = pendingSnapshot == null ? writtenSnapshot : pendingSnapshot;
        } finally {
            lock.unlock();
        }
    }

    void close() {
        SegmentLog open = log;
        log = null;
        if (open != null) {
            try {
                open.close();
            } catch (IOException ignored) {
                // Durable data has been synced, and the rest is pending again.
            }
        }
    }
}

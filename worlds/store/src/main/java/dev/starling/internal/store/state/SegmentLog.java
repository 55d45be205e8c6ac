package dev.starling.internal.store.state;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.host.store.AppendOnlyFile;
import dev.starling.internal.host.store.LogFolder;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A log-structured set of values, keyed by their SHA-256 hashes, in append-only files. Not thread-safe.
 *
 * <pre>
 *   seg-00000007   seg-00000008   …   seg-00000012
 *   oldest: its live records are copied       active: appended to, and synced
 *   to the active one, then it is deleted     after each group of records
 * </pre>
 *
 * <p>{@link #open} recovers the content and writes nothing. {@link #append} and {@link #remove} buffer changes, and
 * {@link #force} makes them durable. After an {@link IOException}, the caller must close the log and reopen it with its
 * {@link #tail()}. Data after the tail is discarded, because a failed fsync can leave pages that look written but are
 * not. {@link SyncedLength} tells a torn append, which the next write replaces, from a damaged end, which is reported and preserved.
 *
 * <p>The log uses at most {@code segments} files of {@code segmentBytes}. The active segment reserves room for the live
 * records of the oldest, so compaction needs no additional file, except once after a crash that lost tombstones.
 */
public final class SegmentLog implements Closeable {
    /**
     * The size limits of a log.
     *
     * @param segmentBytes the size of one file, at least three times the largest record
     * @param segments the maximum number of files, at least 3
     */
    public record Limits(int segmentBytes, int segments) {
        /** The default: 24 MiB on disk for the 16 MB of SRP's cache. */
        static final Limits DEFAULT = new Limits(4 << 20, 6);

        private static final int RECORD_BYTES_MAX = LogRecord.bytes(LogRecord.VALUE_BYTES_MAX);

        public Limits {
            if (segments < 3 || segmentBytes < 3 * RECORD_BYTES_MAX) {
                throw new IllegalArgumentException("at least 3 segments of " + 3 * RECORD_BYTES_MAX + " bytes, not "
                        + segments + " of " + segmentBytes);
            }
        }

        /**
         * Returns the limit on live data, beyond which the oldest values are evicted. It is a tenth below the
         * guaranteed capacity, so each full round of compaction frees that much, which bounds write amplification.
         */
        long liveBytesMax() {
            return (long) (segments - 1) * (segmentBytes - RECORD_BYTES_MAX) / 10 * 9;
        }
    }

    /** The active segment and its durable length. */
    record Tail(long segment, int forcedBytes) {}

    /**
     * The result of recovery.
     *
     * @param gaps the number of regions in which durable records are damaged or missing
     * @param skippedBytes their total size
     * @param unfinishedBytes the size of a torn append at the end of the newest segment
     * @param unreadable the number of segments that failed with an I/O error
     */
    record Recovery(int values, int gaps, long skippedBytes, int unfinishedBytes, int unreadable) {}

    private record Location(Segment segment, int offset, int valueLength) {
        int bytes() {
            return LogRecord.bytes(valueLength);
        }
    }

    /** The name under which the latest segment that could not be read is kept for a manual recovery. */
    private static final String UNREADABLE = "unreadable";

    /** The same for the latest segment with damaged records. */
    private static final String DAMAGED = "damaged";

    private final LogFolder folder;
    private final Limits limits;
    private final ArrayDeque<Segment> segments = new ArrayDeque<>();
    private final Map<Bytes, Location> index = new HashMap<>();

    /** The tombstones of the previous run's last segment, which are as uncertain as its {@linkplain #confirmed values}. */
    private final Set<Bytes> unconfirmedRemovals = new HashSet<>();

    private final ByteBuffer buffer;
    private Recovery recovery = new Recovery(0, 0, 0, 0, 0);
    private @Nullable IOException readError;
    private long liveBytes;
    private @Nullable AppendOnlyFile active;
    private boolean unforced;
    private @Nullable Tail tail;
    private @Nullable Segment previousRunSegment;
    private int previousRunBytes;
    /** The length up to which that segment is known to be durable. */
    private int provenBytes;

    private long evictions;
    private long mismatches;
    private long copied;

    private SegmentLog(LogFolder folder, Limits limits) {
        this.folder = folder;
        this.limits = limits;
        buffer = ByteBuffer.allocateDirect(
                Math.clamp(limits.segmentBytes() / 64, 2 * LogRecord.VALUE_BYTES_MAX, 64 << 10));
    }

    /**
     * Opens a log and recovers its content, skipping damaged regions.
     *
     * @param distrusted the {@link #tail()} of a log in the same folder that has failed in this process
     * @throws IOException if the folder or a file cannot be read at all
     */
    public static SegmentLog open(LogFolder folder, Limits limits, @Nullable Tail distrusted) throws IOException {
        SegmentLog log = new SegmentLog(folder, limits);
        log.recover(distrusted);
        return log;
    }

    Recovery recovery() {
        return recovery;
    }

    /** Returns the error of a segment that could not be read, or null if there is none. */
    @Nullable
    IOException readError() {
        return readError;
    }

    /** Throws the error of a segment that could not be read. */
    void requireReadable() throws IOException {
        if (readError != null) {
            throw readError;
        }
    }

    /** Returns whether all segments have been read and hold no live value. */
    boolean isKnownEmpty() {
        return index.isEmpty() && readError == null;
    }

    private void recover(@Nullable Tail distrusted) throws IOException {
        TreeSet<Long> numbers = new TreeSet<>();
        Set<String> names = folder.names();
        for (String name : names) {
            OptionalLong number = Segment.number(name);
            if (number.isPresent()) {
                numbers.add(number.getAsLong());
            }
        }
        Tail synced = names.contains(SyncedLength.NAME) ? SyncedLength.read(folder) : null;
        boolean newestIsMissing = synced != null && (numbers.isEmpty() || numbers.last() < synced.segment());
        int gaps = newestIsMissing ? 1 : 0;
        long skipped = synced != null && newestIsMissing ? synced.forcedBytes() : 0;
        int unfinished = 0;
        int unreadable = 0;
        for (long number : numbers) {
            Segment segment = new Segment(number);
            byte[] data;
            try {
                data = folder.read(segment.name(), limits.segmentBytes());
            } catch (IOException e) {
                if (StorageProblem.of(e) != StorageProblem.MEDIUM) {
                    throw e;
                }
                unreadable++;
                segment.unreadable = true;
                readError = e;
                data = new byte[0];
            }
            if (distrusted != null && distrusted.segment() == number && distrusted.forcedBytes() < data.length) {
                data = Arrays.copyOf(data, distrusted.forcedBytes());
            }
            segments.addLast(segment);
            unconfirmedRemovals.clear();
            SegmentScan.Found found = SegmentScan.scan(data, new Replay(segment));
            // An older segment was synced before the next was created, so an invalid end is damage too.
            int durableBytes = number != numbers.last() ? data.length : 0;
            if (synced != null && synced.segment() == number && !segment.unreadable) {
                durableBytes = Math.max(durableBytes, synced.forcedBytes());
            }
            segment.cut = found.goodBytes() < durableBytes;
            segment.damaged = found.gaps() > 0 || segment.cut;
            gaps += found.gaps() + (segment.cut ? 1 : 0);
            skipped += found.skippedBytes() + Math.max(0, durableBytes - found.goodBytes());
            if (number == numbers.last() && !segment.cut) {
                segment.size = found.goodBytes();
                previousRunSegment = segment;
                previousRunBytes = segment.size;
                provenBytes = durableBytes;
                unfinished = data.length - found.goodBytes();
            } else {
                segment.size = data.length;
            }
        }
        recovery = new Recovery(index.size(), gaps, skipped, unfinished, unreadable);
    }

    /**
     * Rebuilds the index. Of two copies of a record, the older is used, because only it is known to be durable. It is
     * copied again before its segment is deleted.
     */
    private final class Replay implements SegmentScan.Sink {
        private final Segment segment;

        Replay(Segment segment) {
            this.segment = segment;
        }

        @Override
        public void value(Bytes key, int offset, int valueLength) {
            if (!index.containsKey(key)) {
                addToIndex(key, new Location(segment, offset, valueLength));
            }
        }

        @Override
        public void removal(Bytes key) {
            unconfirmedRemovals.add(key);
            removeFromIndex(key);
        }
    }

    private void addToIndex(Bytes key, Location location) {
        index.put(key, location);
        location.segment().keys.add(key);
        location.segment().liveBytes += location.bytes();
        liveBytes += location.bytes();
    }

    private boolean removeFromIndex(Bytes key) {
        Location location = index.remove(key);
        if (location == null) {
            return false;
        }
        location.segment().liveBytes -= location.bytes();
        liveBytes -= location.bytes();
        return true;
    }

    boolean contains(Bytes key) {
        return index.containsKey(key);
    }

    /** Returns the number of live values. */
    public int size() {
        return index.size();
    }

    /** Returns the size of the live records. */
    public long liveBytes() {
        return liveBytes;
    }

    /** Returns the size of all files. */
    long diskBytes() {
        return segments.stream().mapToLong(segment -> segment.size).sum();
    }

    /** Returns the number of values that were evicted for lack of space. */
    long evictions() {
        return evictions;
    }

    /** Returns the number of values that were dropped because their hash did not match their key. */
    long mismatches() {
        return mismatches;
    }

    /** Returns the number of records that compaction has copied. */
    long copied() {
        return copied;
    }

    /** Receives a live value. */
    public interface Sink {
        void accept(Bytes key, byte[] value) throws IOException;
    }

    /**
     * Passes all values to the sink, oldest first. Each is hashed again, and one that does not match its key is dropped
     * and counted.
     */
    public void forEach(Sink sink) throws IOException {
        flush();
        for (Segment segment : segments) {
            forEachLive(segment, sink);
        }
    }

    private void forEachLive(Segment segment, Sink sink) throws IOException {
        if (segment.liveBytes == 0) {
            return;
        }
        byte[] data = folder.read(segment.name(), limits.segmentBytes());
        // A key that was added, removed and added again occurs twice in one segment.
        Set<Bytes> given = new HashSet<>();
        // The count is fixed first, because the sink may append to this list if the segment is active.
        for (int i = 0, count = segment.keys.size(); i < count; i++) {
            Bytes key = segment.keys.get(i);
            Location location = index.get(key);
            if (location == null || location.segment() != segment || !given.add(key)) {
                continue;
            }
            int from = location.offset() + LogRecord.HEAD_BYTES;
            int to = from + location.valueLength();
            byte[] value = to <= data.length ? Arrays.copyOfRange(data, from, to) : new byte[0];
            if (Arrays.equals(Hashes.sha256(value), key.backingArray())) {
                sink.accept(key, value);
            } else {
                mismatches++;
                removeFromIndex(key);
            }
        }
    }

    /**
     * Adds a value, unless it is already present.
     *
     * @param value 1 to {@link LogRecord#VALUE_BYTES_MAX} bytes
     * @return its key
     */
    Bytes append(byte[] value) throws IOException {
        if (value.length == 0 || value.length > LogRecord.VALUE_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "a value has 1…" + LogRecord.VALUE_BYTES_MAX + " bytes, not " + value.length);
        }
        Bytes key = Bytes.wrap(Hashes.sha256(value));
        int bytes = LogRecord.bytes(value.length);
        if (!confirmed(key)) {
            // Room is made while the old record is still indexed, because it must not be deleted before the new one is
            // durable.
            makeRoom(bytes);
            if (!confirmed(key)) {
                removeFromIndex(key);
                write(key, value);
            }
        }
        return key;
    }

    /**
     * Tests whether a value is durable or becomes so with the next sync. That is not certain for a record from the
     * previous run's last segment: it may exist only in the page cache, if the process was killed before its fsync, or
     * if the fsync failed and the kernel marked the page clean. Such a record can be read but not acknowledged.
     */
    private boolean confirmed(Bytes key) {
        Location location = index.get(key);
        return location != null && (location.segment() != previousRunSegment || location.offset() >= previousRunBytes);
    }

    /** Drops a value without writing a tombstone, so it may reappear when the log is reopened. */
    void drop(Bytes key) {
        removeFromIndex(key);
    }

    /** Removes a value. Returns false if it is absent. */
    boolean remove(Bytes key) throws IOException {
        boolean present = removeFromIndex(key);
        if (unconfirmedRemovals.remove(key) || present) {
            makeRoom(LogRecord.HEAD_BYTES);
            write(key, new byte[0]);
        }
        return present;
    }

    private void write(Bytes key, byte[] value) throws IOException {
        int bytes = LogRecord.bytes(value.length);
        if (buffer.remaining() < bytes) {
            flush();
        }
        LogRecord.write(buffer, key, value);
        Segment segment = segments.getLast();
        if (value.length > 0) {
            addToIndex(key, new Location(segment, segment.size, value.length));
        }
        segment.size += bytes;
        unforced = true;
    }

    private void flush() throws IOException {
        if (active != null && buffer.position() > 0) {
            active.append(buffer.flip());
            buffer.clear();
        }
    }

    /** Blocks until all changes are durable. */
    void force() throws IOException {
        if (active == null || !unforced) {
            return;
        }
        flush();
        active.sync();
        unforced = false;
        Tail synced = new Tail(segments.getLast().number, (int) active.length());
        tail = synced;
        SyncedLength.write(folder, synced);
    }

    /**
     * Returns the durable length of the last segment that this log has written to, or null if it has written nothing.
     */
    @Nullable
    Tail tail() {
        return tail;
    }

    private void makeRoom(int bytes) throws IOException {
        // This also runs before a removal, because a crash that lost tombstones may have left too much live data.
        while (liveBytes + bytes > limits.liveBytesMax()) {
            evictOldest();
        }
        if (active == null) {
            resume();
        }
        while (!hasRoom(bytes)) {
            if (segments.size() >= limits.segments()) {
                deleteOldest();
            } else {
                roll();
            }
        }
    }

    private boolean hasRoom(int bytes) {
        int count = segments.size();
        int reserved = count == limits.segments() ? segments.getFirst().liveBytes : 0;
        return count <= limits.segments() && segments.getLast().size + bytes + reserved <= limits.segmentBytes();
    }

    /** Reopens the newest segment of the previous run and truncates a torn append. */
    private void resume() throws IOException {
        Segment newest = segments.peekLast();
        if (newest == null || newest.unreadable || newest.cut) {
            begin();
            return;
        }
        tail = new Tail(newest.number, newest.size);
        active = new AppendOnlyFile(folder, newest.name());
        active.resume(newest.size, provenBytes);
        active.open();
        // The previous run may not have synced its records.
        unforced = true;
    }

    private void roll() throws IOException {
        force();
        closeActive();
        begin();
    }

    private void begin() throws IOException {
        Segment next = new Segment(segments.isEmpty() ? 1 : segments.getLast().number + 1);
        active = new AppendOnlyFile(folder, next.name());
        active.open();
        segments.addLast(next);
        tail = new Tail(next.number, 0);
    }

    /** Compacts the oldest segment: copies its live records to the active segment, syncs them, and then deletes it. */
    private void deleteOldest() throws IOException {
        Segment oldest = segments.getFirst();
        if (oldest.unreadable && canRead(oldest)) {
            // The error has passed. The caller reopens the log, which indexes the segment's records.
            requireReadable();
        }
        forEachLive(oldest, (key, value) -> {
            if (segments.getLast().size + LogRecord.bytes(value.length) > limits.segmentBytes()) {
                roll();
            }
            removeFromIndex(key);
            write(key, value);
            copied++;
        });
        force();
        if (oldest.unreadable) {
            folder.rename(oldest.name(), UNREADABLE);
        } else if (oldest.damaged) {
            folder.rename(oldest.name(), DAMAGED);
        } else {
            folder.delete(oldest.name());
        }
        folder.force();
        segments.removeFirst();
    }

    private boolean canRead(Segment segment) {
        try {
            folder.read(segment.name(), limits.segmentBytes());
            return true;
        } catch (IOException stillUnreadable) {
            return false;
        }
    }

    private void evictOldest() {
        for (Segment segment : segments) {
            while (segment.evicted < segment.keys.size()) {
                Bytes key = segment.keys.get(segment.evicted++);
                Location location = index.get(key);
                if (location != null && location.segment() == segment) {
                    removeFromIndex(key);
                    evictions++;
                    return;
                }
            }
        }
        throw new IllegalStateException(liveBytes + " bytes live, but no segment has any");
    }

    private void closeActive() throws IOException {
        AppendOnlyFile file = active;
        active = null;
        if (file != null) {
            file.close();
        }
    }

    /** Closes the file. Unsynced changes may be lost. */
    @Override
    public void close() throws IOException {
        closeActive();
    }
}

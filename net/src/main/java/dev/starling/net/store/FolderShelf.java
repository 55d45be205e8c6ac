package dev.starling.net.store;

import dev.starling.core.Bytes;
import dev.starling.identity.Hashes;
import dev.starling.peer.Shelf;
import dev.starling.peer.journal.Journal;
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
 * What one protocol keeps, in a folder of its own: {@code whole}, its records in a {@link SegmentLog}, and a {@link FileJournal}. Its owner changes it from
 * any thread; the store's thread writes.
 */
final class FolderShelf implements Shelf, Journal.Source {
    private static final String WHOLE = "whole";
    private static final byte[] HEAD = "starling shelf 1\n".getBytes(StandardCharsets.US_ASCII);
    /** What may wait while the folder cannot be written; beyond it the oldest changes go. */
    private static final long WAITING_BYTES_MAX = 4 << 20;

    private static final SegmentLog.Limits LIMITS = new SegmentLog.Limits(1 << 20, 8);

    private final LogFolder folder;
    private final WholeFile file;
    private final FileJournal journal;
    private final Runnable changed;
    private volatile Consumer<? super String> journalWarnings = warning -> {};
    private final ReentrantLock lock = new ReentrantLock();

    private final List<Bytes> recordsLeft = new ArrayList<>();
    private volatile Bytes wholeNow = Bytes.EMPTY;

    /** Records to be written, and whether each is to be there; under the lock. */
    private Map<Bytes, Boolean> waiting = new LinkedHashMap<>();

    private long waitingBytes;
    private @Nullable Bytes wholeWaiting;
    private long dropped;

    /** Of the store's thread, once it is read. */
    private @Nullable SegmentLog log;

    private SegmentLog.@Nullable Tail distrusted;
    private @Nullable Bytes wholeWritten;

    /** @param changed called when there is something to write; from any thread, must not block */
    FolderShelf(LogFolder folder, Runnable changed) {
        this.folder = folder;
        this.changed = changed;
        file = new WholeFile(folder, WHOLE);
        journal = new FileJournal(folder, changed, warning -> journalWarnings.accept(warning));
    }

    /** Reads what the last life left; damage is left out, with a warning. */
    void read(Consumer<? super String> warnings) {
        journalWarnings = warnings;
        try {
            wholeNow = readWhole(warnings);
            SegmentLog found = SegmentLog.open(folder, LIMITS, null);
            found.forEach((key, value) -> recordsLeft.add(Bytes.wrap(value)));
            log = found;
            SegmentLog.Recovery recovery = found.recovery();
            if (recovery.gaps() > 0 || recovery.unreadable() > 0 || found.mismatches() > 0) {
                warnings.accept("some records in " + folder.path() + " were damaged and are left out; the other "
                        + found.size() + " are intact.");
            }
        } catch (IOException e) {
            warnings.accept(
                    "cannot read " + folder.path() + ": " + Trouble.reason(e) + ". Going on without what it has.");
        }
    }

    private Bytes readWhole(Consumer<? super String> warnings) throws IOException {
        byte[] bytes;
        try {
            bytes = file.read(WHOLE_BYTES_MAX + 1024);
        } catch (NoSuchFileException firstLife) {
            return Bytes.EMPTY;
        }
        try {
            int length = WholeFile.checked(bytes);
            Bytes content = Bytes.of(bytes, 0, length);
            if (length < HEAD.length || !Bytes.of(bytes, 0, HEAD.length).equals(Bytes.wrap(HEAD))) {
                throw new WholeFile.Damaged("it is of another version");
            }
            return Bytes.of(content.shared(), HEAD.length, length - HEAD.length);
        } catch (WholeFile.Damaged damaged) {
            warnings.accept(file.path() + " cannot be used (" + damaged.getMessage() + "); " + file.putAside()
                    + ". Going on without it.");
            return Bytes.EMPTY;
        }
    }

    @Override
    public Journal journal() {
        return journal;
    }

    @Override
    public List<Bytes> records() {
        return List.copyOf(recordsLeft);
    }

    @Override
    public Bytes whole() {
        return wholeNow;
    }

    @Override
    public void add(Bytes record) {
        change(Shelf.checked(record), true);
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
        }
    }

    @Override
    public void whole(Bytes content) {
        lock.lock();
        try {
            wholeWaiting = Shelf.checkedWhole(content);
            wholeNow = content;
        } finally {
            lock.unlock();
        }
        changed.run();
    }

    // ---- the store's thread ----

    /** Whether something waits to be written. */
    boolean isWaiting() {
        lock.lock();
        try {
            return !waiting.isEmpty() || wholeWaiting != null || journal.isWaiting();
        } finally {
            lock.unlock();
        }
    }

    /** Changes that were given up because too many waited for the folder. */
    long dropped() {
        lock.lock();
        try {
            return dropped;
        } finally {
            lock.unlock();
        }
    }

    /** Makes durable what waits. What a failure leaves undone waits again. */
    void write() throws IOException {
        Map<Bytes, Boolean> records;
        Bytes whole;
        lock.lock();
        try {
            records = waiting;
            whole = wholeWaiting;
            waiting = new LinkedHashMap<>();
            waitingBytes = 0;
            wholeWaiting = null;
        } finally {
            lock.unlock();
        }
        boolean done = false;
        try {
            // A new snapshot in the journal must be durable before the whole piece and the records that it replaces are
            // gone.
            journal.write();
            // First: it may be all that has what the records had that go.
            if (whole != null) {
                Bytes content = Bytes.concat(Bytes.wrap(HEAD), whole);
                file.replace(Bytes.concat(content, Bytes.wrap(WholeFile.check(content.shared(), content.length())))
                        .shared());
                wholeWritten = whole;
            }
            writeRecords(records, whole != null);
            done = true;
        } finally {
            if (!done) {
                putBack(records, whole);
            }
        }
    }

    /** @param replaced whether there is a new whole: where that has taken the place of all records, their files go */
    private void writeRecords(Map<Bytes, Boolean> records, boolean replaced) throws IOException {
        if (records.isEmpty()) {
            return;
        }
        for (Map.Entry<Bytes, Boolean> record : records.entrySet()) {
            if (!record.getValue()) {
                log().remove(Bytes.wrap(Hashes.sha256(record.getKey().shared())));
            }
        }
        if (replaced && log().size() == 0 && log().diskBytes() > 0) {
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

    /** Oldest first, so that no record is ever there without its removal. */
    private void deleteLog() throws IOException {
        log().force();
        close();
        distrusted = null;
        for (String name : folder.names()) {
            if (Segment.number(name).isPresent()) {
                folder.delete(name);
                folder.force();
            }
        }
    }

    /** All is written, and nobody uses it. One that was emptied leaves no folder. */
    void release(Consumer<? super String> warnings) {
        try {
            if (wholeWritten != null && wholeWritten.isEmpty() && log().size() == 0) {
                deleteLog();
                folder.delete(WHOLE);
                if (folder.names().isEmpty()) {
                    folder.remove();
                }
            }
        } catch (IOException e) {
            warnings.accept(
                    "cannot remove " + folder.path() + ", which is not needed any more: " + Trouble.reason(e) + ".");
        } finally {
            close();
        }
    }

    /** Newer changes count more than those that were under way. */
    private void putBack(Map<Bytes, Boolean> records, @Nullable Bytes whole) {
        lock.lock();
        try {
            records.putAll(waiting);
            waiting = records;
            waitingBytes = records.keySet().stream().mapToLong(Bytes::length).sum();
            wholeWaiting = wholeWaiting == null ? whole : wholeWaiting;
            trim();
        } finally {
            lock.unlock();
        }
    }

    /** What was written last may not be there; the next write opens the log anew. */
    void distrust() {
        SegmentLog failed = log;
        if (failed != null) {
            distrusted = failed.tail() == null ? distrusted : failed.tail();
            close();
        }
    }

    /** The folder was removed and is made anew. */
    void renewed() {
        journal.renewed();
        close();
        distrusted = null;
        lock.lock();
        try {
            wholeWaiting = wholeWaiting == null ? wholeWritten : wholeWaiting;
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
            } catch (IOException whatCountsWasForced) {
                // And what was not waits again.
            }
        }
    }
}

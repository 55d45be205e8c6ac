package dev.starling.internal.host.store;

import dev.starling.core.Bytes;
import dev.starling.internal.host.store.JournalFormat.Frame;
import dev.starling.internal.host.store.JournalFormat.Layout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A journal in the file {@code journal} of a protocol store's folder ({@link JournalFormat}, {@link JournalParity}). Its user changes it from any
 * thread, and the store's thread writes. Entries stay in memory until they are durable, so a failed write loses none.
 */
public final class FileJournal implements Journal {
    private static final String NAME = "journal";
    /** An empty file that marks a loss of entries, which is reported at each opening until the user deletes it. */
    private static final String INCOMPLETE = NAME + ".incomplete";

    private static final long UNKNOWN = -1;

    private final LogFolder folder;
    private final AppendOnlyFile log;
    private final JournalParity parity;
    private final Runnable changed;
    private final Consumer<? super String> warnings;

    /** Guards the file and the next five fields. It is taken before {@link #lock}. */
    private final ReentrantLock fileLock = new ReentrantLock();
    /** The file offset of the next frame. */
    private long length = UNKNOWN;
    /** The length up to which the parity covers the file. */
    private long covered;
    /** The file's damage, with the repaired blocks by position, until the file has been mended or replaced. */
    private @Nullable Map<Long, byte[]> damage;
    /** Whether the damaged file has been copied aside. */
    private boolean preserved;
    /** Whether the user has missed entries for good, and that is not marked yet. */
    private boolean unmarkedLoss;

    /** Guards the remaining fields. It is never held during I/O. */
    private final ReentrantLock lock = new ReentrantLock();

    private final List<Frame> queued = new ArrayList<>();
    private long queuedBytes;
    /** The number of queued frames that a write has begun with. */
    private int begun;

    private boolean verifying;
    /** Whether the queued entries replace the file's instead of following them. */
    private boolean replacing;

    private long replacements;
    /** Whether the user has missed entries because the file could not be read. They must survive a replacement. */
    private boolean unread;

    private boolean lost;
    private long losses;

    /**
     * Creates the journal without reading it.
     *
     * @param changed called when there is something to write; it must not block
     */
    public FileJournal(LogFolder folder, Runnable changed, Consumer<? super String> warnings) {
        this.folder = folder;
        log = new AppendOnlyFile(folder, NAME);
        parity = new JournalParity(folder, NAME);
        this.changed = changed;
        this.warnings = warnings;
    }

    @Override
    public void read(Reader reader) {
        fileLock.lock();
        try {
            boolean replaced;
            List<Frame> unwritten;
            lock.lock();
            try {
                replaced = replacing;
                unwritten = List.copyOf(queued);
            } finally {
                lock.unlock();
            }
            boolean readable = true;
            try {
                if (!replaced) {
                    readFile(reader);
                    warnOfEarlierLoss();
                }
            } catch (IOException e) {
                readable = false;
                warnings.accept("cannot read " + path() + ": " + folder.describe(e)
                        + ". Continuing without its entries until it can be read.");
            }
            lock.lock();
            try {
                unread = !readable;
            } finally {
                lock.unlock();
            }
            unwritten.forEach(frame -> reader.onEntry(frame.entry()));
        } finally {
            fileLock.unlock();
        }
    }

    private void warnOfEarlierLoss() {
        try {
            if (!unmarkedLoss && folder.names().contains(INCOMPLETE)) {
                warnings.accept(path() + " has lost entries in an earlier run. Once another peer has supplied them, or"
                        + " if you can do without them, delete " + folder.path() + "/" + INCOMPLETE);
            }
        } catch (IOException nextTime) {
            // The entries have been read, and the next opening looks again.
        }
    }

    @Override
    public void retryRead(LateLoad<List<Bytes>> receiver) {
        List<Bytes> entries = new ArrayList<>();
        fileLock.lock();
        try {
            readFile(entries::add);
        } catch (IOException alreadyReported) {
            return;
        } finally {
            fileLock.unlock();
        }
        receiver.merge(entries, this::markRead);
    }

    private void markRead() {
        lock.lock();
        try {
            unread = false;
        } finally {
            lock.unlock();
        }
    }

    /** Checks the file, repairs in memory what the parity can, and passes on the entries if there is a reader. */
    private void readFile(@Nullable Reader reader) throws IOException {
        long proven = parity.provenLength();
        long size;
        try {
            // Bytes beyond a known length stem from a failed append, whose entries are still queued.
            size = Math.min(folder.size(NAME), length == UNKNOWN ? Long.MAX_VALUE : length);
        } catch (NoSuchFileException notYet) {
            length = 0;
            covered = 0;
            if (proven > 0 && reader != null) {
                warnings.accept(path() + " has been removed, so its entries are missing.");
                unmarkedLoss = true;
                reader.onDamage(/* repaired= */ false);
            }
            return;
        }
        JournalBytes file = new JournalBytes(folder, NAME, size);
        Layout layout = JournalFormat.check(file, proven);
        if (layout.damaged()) {
            parity.repair(file, proven);
            layout = JournalFormat.check(file, proven);
            if (damage == null) {
                warnings.accept(
                        layout.damaged()
                                ? "some entries in " + path() + " are damaged or cut off, and were skipped; "
                                        + layout.entries() + " are intact. A copy of the file is kept beside it."
                                : path()
                                        + " was damaged or cut off, and all its entries have been repaired. Check the disk.");
            }
            damage = file.repairs();
            if (reader != null) {
                unmarkedLoss |= layout.damaged();
                reader.onDamage(!layout.damaged());
            }
        }
        length = layout.length();
        covered = Math.min(proven, length);
        if (reader != null) {
            JournalFormat.read(file, length, reader::onEntry);
            // An earlier release has written no parity. An unfinished end stays untouched until there is something to
            // append.
            if (damage == null && covered < length && length == size) {
                verify();
                changed.run();
            }
        }
    }

    private String path() {
        return folder.path() + "/" + NAME;
    }

    @Override
    public boolean isEmpty() {
        lock.lock();
        try {
            if (replacing || !queued.isEmpty()) {
                return queued.isEmpty();
            }
        } finally {
            lock.unlock();
        }
        try {
            return !folder.names().contains(NAME);
        } catch (IOException unknown) {
            return false;
        }
    }

    @Override
    public boolean append(List<Bytes> entries) {
        lock.lock();
        try {
            if (lost) {
                return false;
            }
            enqueue(entries);
        } finally {
            lock.unlock();
        }
        changed.run();
        return true;
    }

    private void enqueue(List<Bytes> group) {
        for (int i = 0; i < group.size(); i++) {
            Frame frame = new Frame(group.get(i), /* continued= */ i < group.size() - 1);
            queued.add(frame);
            queuedBytes += frame.bytes();
        }
    }

    @Override
    public long joinLast(int count, Function<List<Bytes>, Bytes> join) {
        lock.lock();
        try {
            List<Frame> last = queued.subList(Math.max(begun, queued.size() - count), queued.size());
            if (last.size() < 2) {
                return 0;
            }
            Frame joined = new Frame(join.apply(last.stream().map(Frame::entry).toList()), /* continued= */ false);
            long saved = last.stream().mapToLong(Frame::bytes).sum() - joined.bytes();
            last.clear();
            queued.add(joined);
            queuedBytes -= saved;
            return saved;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void replace(List<Bytes> entries) {
        lock.lock();
        try {
            queued.clear();
            begun = 0;
            queuedBytes = 0;
            enqueue(entries);
            replacing = !unread;
            replacements++;
            lost = false;
        } finally {
            lock.unlock();
        }
        changed.run();
    }

    @Override
    public void verify() {
        lock.lock();
        try {
            verifying = true;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public Status status() {
        lock.lock();
        try {
            return new Status(queuedBytes, lost, losses, unread);
        } finally {
            lock.unlock();
        }
    }

    /** Returns whether there is something to write. */
    public boolean isWaiting() {
        lock.lock();
        try {
            return replacing || verifying || !queued.isEmpty();
        } finally {
            lock.unlock();
        }
    }

    /** Makes the queued changes durable. After a failure, they are still queued. */
    public void write() throws IOException {
        if (!isWaiting()) {
            return;
        }
        fileLock.lock();
        try {
            List<Frame> batch;
            boolean replace;
            long replacementsBefore;
            lock.lock();
            try {
                batch = List.copyOf(queued);
                begun = batch.size();
                replace = replacing;
                replacementsBefore = replacements;
                verifying = false;
            } finally {
                lock.unlock();
            }
            if (replace) {
                replaceFile(batch);
            } else {
                appendToFile(batch);
            }
            dequeue(batch.size(), replacementsBefore);
        } catch (IOException e) {
            verify();
            throw e;
        } finally {
            fileLock.unlock();
        }
    }

    private void dequeue(int written, long replacementsBefore) {
        lock.lock();
        try {
            if (replacements == replacementsBefore) {
                queued.subList(0, written).clear();
                begun = 0;
                queuedBytes = queued.stream().mapToLong(Frame::bytes).sum();
                replacing = false;
            }
        } finally {
            lock.unlock();
        }
    }

    /** Appends frames. Without any, it checks that the file is complete and durable, which an earlier process may not have ensured. */
    private void appendToFile(List<Frame> frames) throws IOException {
        if (length == UNKNOWN) {
            readFile(null);
        }
        if (length == 0) {
            if (!frames.isEmpty()) {
                createFile(frames);
            }
            return;
        }
        preserveDamage();
        try (LogFile file = folder.openExisting(NAME)) {
            if (damage != null) {
                mend(file, damage);
            } else if (folder.size(NAME) < length) {
                shortened();
                return;
            }
        }
        if (!frames.isEmpty() || !log.isNameSynced()) {
            try (log) {
                // Once this process has synced the file, only its own failed appends are in doubt.
                log.resume(length, log.isNameSynced() ? length : covered);
                JournalFormat.write(frames, log::append);
                log.sync();
            }
            length = log.length();
        }
        cover();
    }

    private void createFile(List<Frame> frames) throws IOException {
        try {
            replaceFile(frames);
        } catch (IOException e) {
            // The file may already contain the frames. They are still queued, so an append would repeat them.
            lock.lock();
            try {
                replacing |= !unread;
            } finally {
                lock.unlock();
            }
            throw e;
        }
    }

    /** Handles a file that another program has cut while it was in use. The user still has the content. */
    private void shortened() {
        lock.lock();
        try {
            losses++;
            lost |= !replacing;
        } finally {
            lock.unlock();
        }
    }

    private void mend(LogFile file, Map<Long, byte[]> repairs) throws IOException {
        for (Map.Entry<Long, byte[]> block : repairs.entrySet()) {
            file.write(ByteBuffer.wrap(block.getValue()), block.getKey());
        }
        file.force();
        parity.delete();
        covered = 0;
        damage = null;
        preserved = false;
    }

    private void preserveDamage() throws IOException {
        if (unmarkedLoss) {
            folder.open(INCOMPLETE).close();
            folder.force();
            unmarkedLoss = false;
        }
        if (damage == null || preserved || !folder.names().contains(NAME)) {
            return;
        }
        log.preserveDamaged();
        preserved = true;
    }

    private void replaceFile(List<Frame> frames) throws IOException {
        if (!frames.isEmpty()) {
            preserveDamage();
        }
        length = UNKNOWN;
        parity.delete();
        covered = 0;
        if (frames.isEmpty()) {
            log.onReplaced();
            deleteFiles();
            unmarkedLoss = false;
        } else {
            log.replace(file -> JournalFormat.write(frames, file));
        }
        damage = null;
        preserved = false;
        length = log.length();
        cover();
    }

    /** Deletes the journal with its damaged copies, because the user wants the content gone. */
    private void deleteFiles() throws IOException {
        for (String name : folder.names()) {
            if (name.startsWith(NAME)) {
                folder.delete(name);
            }
        }
        try {
            folder.force();
        } catch (NoSuchFileException noFolder) {
            // Nothing has been stored.
        }
    }

    private void cover() {
        try {
            if (covered < length) {
                parity.cover(covered, length);
                covered = length;
            }
        } catch (IOException laterAgain) {
            // The entries are durable, and the next write covers them too.
        }
    }

    /** Resets the file state after the state folder was restored. A damaged or unread file may still exist, and stays protected. */
    public void renewed() {
        fileLock.lock();
        lock.lock();
        try {
            if (length > 0) {
                losses++;
                lost |= !replacing;
            }
            length = UNKNOWN;
            log.onReplaced();
        } finally {
            lock.unlock();
            fileLock.unlock();
        }
    }
}

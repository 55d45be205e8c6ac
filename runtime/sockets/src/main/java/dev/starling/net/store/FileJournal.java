package dev.starling.net.store;

import dev.starling.core.Bytes;
import dev.starling.peer.journal.Journal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * A journal in the file {@code journal} of a shelf's folder ({@link JournalFormat}). Its user changes it from any thread, and the store's
 * thread writes. Entries stay in memory until they are durable, so a failed write loses none.
 */
final class FileJournal implements Journal {
    private static final String NAME = "journal";
    private static final int FILE_BYTES_MAX = Integer.MAX_VALUE - 8;
    private static final long UNKNOWN = -1;

    private final LogFolder folder;
    private final Runnable changed;
    private final Consumer<? super String> warnings;

    /** Guards the file and the next three fields. It is taken before {@link #lock}. */
    private final ReentrantLock fileLock = new ReentrantLock();
    /** The file offset of the next frame. */
    private long length = UNKNOWN;
    /** Whether the folder's entry for the file is known to be durable. */
    private boolean linked;
    /** Whether the file has damage, so that it must be copied aside before it is replaced. */
    private boolean damaged;

    /** Guards the remaining fields. It is never held during I/O. */
    private final ReentrantLock lock = new ReentrantLock();

    private final List<Bytes> queued = new ArrayList<>();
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
    FileJournal(LogFolder folder, Runnable changed, Consumer<? super String> warnings) {
        this.folder = folder;
        this.changed = changed;
        this.warnings = warnings;
    }

    @Override
    public List<Bytes> entries() {
        fileLock.lock();
        try {
            List<Bytes> all = new ArrayList<>();
            boolean readable = true;
            try {
                all.addAll(read());
            } catch (IOException e) {
                readable = false;
                warnings.accept("cannot read " + path() + ": " + StorageProblem.reason(e)
                        + ". Continuing without its entries until it can be read.");
            }
            lock.lock();
            try {
                unread = !readable;
                if (replacing) {
                    all.clear();
                }
                all.addAll(queued);
                return all;
            } finally {
                lock.unlock();
            }
        } finally {
            fileLock.unlock();
        }
    }

    @Override
    public boolean hasUnread() {
        lock.lock();
        try {
            return unread;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public Optional<List<Bytes>> reread() {
        fileLock.lock();
        try {
            return Optional.of(read());
        } catch (IOException alreadyReported) {
            return Optional.empty();
        } finally {
            fileLock.unlock();
        }
    }

    @Override
    public void markRead() {
        lock.lock();
        try {
            unread = false;
        } finally {
            lock.unlock();
        }
    }

    private List<Bytes> read() throws IOException {
        byte[] file;
        try {
            file = folder.read(NAME, length == UNKNOWN ? FILE_BYTES_MAX : (int) Math.min(length, FILE_BYTES_MAX));
        } catch (NoSuchFileException notYet) {
            file = new byte[0];
        }
        JournalFormat.Content content = JournalFormat.decode(file);
        if (content.damaged() && !damaged) {
            damaged = true;
            warnings.accept("some entries in " + path() + " are damaged and were skipped; "
                    + content.entries().size() + " are intact.");
        }
        length = content.length();
        return content.entries();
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
    public boolean append(Bytes entry) {
        lock.lock();
        try {
            if (lost) {
                return false;
            }
            queued.add(entry);
        } finally {
            lock.unlock();
        }
        changed.run();
        return true;
    }

    @Override
    public boolean replace(Bytes entry) {
        lock.lock();
        try {
            queued.clear();
            if (!entry.isEmpty()) {
                queued.add(entry);
            }
            replacing = !unread;
            replacements++;
            lost = false;
        } finally {
            lock.unlock();
        }
        changed.run();
        return true;
    }

    @Override
    public boolean isLost() {
        lock.lock();
        try {
            return lost;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public long losses() {
        lock.lock();
        try {
            return losses;
        } finally {
            lock.unlock();
        }
    }

    /** Returns whether there is something to write. */
    boolean isWaiting() {
        lock.lock();
        try {
            return replacing || !queued.isEmpty();
        } finally {
            lock.unlock();
        }
    }

    /** Makes the queued changes durable. After a failure, they are still queued. */
    void write() throws IOException {
        if (!isWaiting()) {
            return;
        }
        fileLock.lock();
        try {
            List<Bytes> batch;
            boolean replace;
            long replacementsBefore;
            lock.lock();
            try {
                batch = List.copyOf(queued);
                replace = replacing;
                replacementsBefore = replacements;
            } finally {
                lock.unlock();
            }
            if (replace) {
                replaceFile(JournalFormat.encode(batch));
            } else {
                appendToFile(JournalFormat.encode(batch));
            }
            lock.lock();
            try {
                if (replacements == replacementsBefore) {
                    queued.subList(0, batch.size()).clear();
                    replacing = false;
                }
            } finally {
                lock.unlock();
            }
        } finally {
            fileLock.unlock();
        }
    }

    private void appendToFile(byte[] frames) throws IOException {
        if (length == UNKNOWN) {
            read();
        }
        try (LogFile file = length > 0 ? folder.openExisting(NAME) : folder.open(NAME)) {
            file.truncate(length);
            file.write(ByteBuffer.wrap(frames), length);
            file.force();
        }
        if (!linked) {
            folder.force();
            linked = true;
        }
        length += frames.length;
    }

    private void replaceFile(byte[] frames) throws IOException {
        boolean exists = folder.names().contains(NAME);
        if (damaged && exists && frames.length > 0) {
            new AtomicFile(folder, NAME + ".damaged").replace(folder.read(NAME, FILE_BYTES_MAX));
        }
        damaged = false;
        length = UNKNOWN;
        if (frames.length > 0) {
            new AtomicFile(folder, NAME).replace(frames);
        } else {
            if (exists) {
                folder.delete(NAME);
            }
            try {
                // An earlier attempt may have deleted the file and failed to sync.
                folder.force();
            } catch (NoSuchFileException noFolder) {
                // Nothing has been stored.
            }
        }
        length = frames.length;
        linked = frames.length > 0;
    }

    /** Resets the file state after the state folder was restored. A damaged or unread file may still exist, and stays protected. */
    void renewed() {
        fileLock.lock();
        lock.lock();
        try {
            if (length > 0) {
                losses++;
                lost |= !replacing;
            }
            length = UNKNOWN;
            linked = false;
        } finally {
            lock.unlock();
            fileLock.unlock();
        }
    }
}

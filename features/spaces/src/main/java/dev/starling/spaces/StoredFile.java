package dev.starling.spaces;

import dev.starling.internal.host.store.LogFile;
import dev.starling.internal.host.store.LogFolder;
import dev.starling.internal.spaces.feeds.Pin;
import dev.starling.internal.spaces.files.Copy;
import dev.starling.internal.spaces.files.Layout;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The chunks of one file in the folder, which all its present users share. A write does not wait for a sync: a chunk whose entry has survived a
 * crash counts as present until its checksum says otherwise. This class is thread-safe. Its methods may block on the disk, and throw
 * {@link PeerException}. Its lock is taken before the space's.
 */
final class StoredFile implements AutoCloseable {
    private static final String CANNOT_READ = "a file cannot be read from the store";
    private static final String CANNOT_WRITE = "a file cannot be written to the store";
    private static final int CHUNKS_PER_SYNC = 64;

    record Chunk(byte[] sealed, byte[] proof) {}

    private interface Operation<T> {
        T run() throws IOException;
    }

    final Layout layout;
    private final SpaceFiles files;
    private final LogFolder folder;
    private final ReentrantLock lock = new ReentrantLock();
    /** Only one of several concurrent syncs would learn of an error. It is taken after the main lock. */
    private final ReentrantLock syncing = new ReentrantLock();

    /** Guards itself, so that it can be read while the disk is busy. */
    private final BitSet present = new BitSet();
    /** The chunks that have been written or read back since this object was made. */
    private final BitSet checked = new BitSet();

    private @Nullable Copy copy;
    private boolean loaded;
    private int unsyncedChunks;
    private volatile @Nullable IOException syncFailure;
    private volatile boolean erased;

    StoredFile(SpaceFiles files, Pin pin) {
        this.files = files;
        folder = files.store.folder;
        layout = new Layout(pin);
    }

    /** Returns the first absent chunk from a number onwards, which may be beyond the file's end. It does not block. */
    int nextMissing(int from) {
        synchronized (present) {
            return present.nextClearBit(from);
        }
    }

    private void setPresent(int from, int to, boolean value) {
        synchronized (present) {
            present.set(from, to, value);
        }
    }

    void requireUsable() {
        files.requireOpen();
        if (erased) {
            throw new PeerException(
                    PeerException.Code.NOT_FOUND,
                    "the file has been deleted, because no document refers to it any more");
        }
    }

    private <T> T locked(String problem, Operation<T> operation) {
        lock.lock();
        try {
            requireUsable();
            return operation.run();
        } catch (IOException failed) {
            throw files.store.failure(problem, failed);
        } finally {
            lock.unlock();
        }
    }

    /** Finds out which chunks are present, unless that is known. Returns whether there is a copy. */
    boolean load() {
        return locked(CANNOT_READ, () -> {
            if (!loaded) {
                copy = files.find(layout.pin()).orElse(null);
                if (copy != null && copy.complete()) {
                    setPresent(0, layout.chunks(), true);
                } else if (copy != null) {
                    readEntries(copy);
                }
                loaded = true;
            }
            return copy != null;
        });
    }

    private void readEntries(Copy partial) throws IOException {
        int entryBytes = layout.entryBytes();
        int batch = Layout.CHUNK_BYTES / entryBytes;
        try {
            for (int first = 0; first < layout.chunks(); first += batch) {
                ByteBuffer entries =
                        ByteBuffer.wrap(folder.read(partial.name(), layout.entryOffset(first), batch * entryBytes));
                for (int i = 0; i < entries.limit() / entryBytes && first + i < layout.chunks(); i++) {
                    setPresent(first + i, first + i + 1, entries.getInt(i * entryBytes) != 0);
                }
            }
        } catch (NoSuchFileException removed) {
            forget();
        }
    }

    /** Returns empty if the chunk is absent. A damaged chunk is absent from then on. */
    Optional<Chunk> read(int chunk) {
        return locked(CANNOT_READ, () -> readAndCheck(chunk));
    }

    private Optional<Chunk> readAndCheck(int chunk) throws IOException {
        Copy stored = copy;
        if (stored == null || nextMissing(chunk) == chunk) {
            return Optional.empty();
        }
        try {
            byte[] sealed = folder.read(stored.name(), Layout.chunkOffset(chunk), layout.sealedBytes(chunk));
            byte[] entry = folder.read(stored.name(), layout.entryOffset(chunk), layout.entryBytes());
            byte[] proof = Arrays.copyOfRange(entry, Math.min(Integer.BYTES, entry.length), entry.length);
            if (Arrays.equals(entry, layout.entry(chunk, Layout.crcOf(sealed), proof))) {
                checked.set(chunk);
                return Optional.of(new Chunk(sealed, proof));
            }
            if (stored.complete()) {
                rename(stored, stored.withComplete(false));
                files.update(stored.withComplete(false));
                files.onDamage();
            }
            setPresent(chunk, chunk + 1, false);
        } catch (NoSuchFileException removed) {
            forget();
        }
        return Optional.empty();
    }

    /** Stores a verified chunk. */
    void write(int chunk, byte[] sealed, byte[] proof) {
        byte[] entry = layout.entry(chunk, Layout.crcOf(sealed), proof);
        var unused = locked(CANNOT_WRITE, () -> {
            if (nextMissing(chunk) == chunk) {
                try (LogFile file = openPartial()) {
                    // The entry is nearer to the end, so a file in memory grows only once.
                    file.write(ByteBuffer.wrap(entry), layout.entryOffset(chunk));
                    file.write(ByteBuffer.wrap(sealed), Layout.chunkOffset(chunk));
                }
                checked.set(chunk);
                setPresent(chunk, chunk + 1, true);
                if (++unsyncedChunks >= CHUNKS_PER_SYNC && !syncing.isLocked()) {
                    unsyncedChunks = 0;
                    syncInBackground(Objects.requireNonNull(copy));
                }
            }
            return true;
        });
    }

    private LogFile openPartial() throws IOException {
        try {
            if (copy != null) {
                return folder.openExisting(copy.name());
            }
        } catch (NoSuchFileException removed) {
            forget();
        }
        Copy created = new Copy(layout.pin(), /* own= */ false, /* complete= */ false);
        files.add(created);
        copy = created;
        try {
            return folder.open(created.name());
        } catch (IOException failed) {
            forget();
            throw failed;
        }
    }

    /** Makes the file durable and complete if it has all chunks, and returns whether it is. */
    boolean finish() {
        return locked(CANNOT_WRITE, () -> {
            Copy stored = copy;
            if (stored == null || nextMissing(0) < layout.chunks()) {
                return false;
            }
            if (stored.complete()) {
                return exists(stored);
            }
            for (int chunk = checked.nextClearBit(0);
                    chunk < layout.chunks();
                    chunk = checked.nextClearBit(chunk + 1)) {
                var unused = readAndCheck(chunk);
            }
            if (nextMissing(0) < layout.chunks()) {
                return false;
            }
            publish(stored);
            return true;
        });
    }

    private boolean exists(Copy stored) throws IOException {
        try {
            var unused = folder.size(stored.name());
            return true;
        } catch (NoSuchFileException removed) {
            forget();
            return false;
        }
    }

    private void publish(Copy partial) throws IOException {
        sync(partial);
        discardIfUnsynced();
        Copy complete = partial.withComplete(true);
        rename(partial, complete);
        try {
            folder.force();
        } catch (IOException failed) {
            copy = partial;
            rename(complete, partial);
            throw failed;
        }
        files.update(complete);
    }

    /** Limits what a power cut takes, and the time of the last sync, without stopping the transfer. */
    private void syncInBackground(Copy partial) {
        files.store.retain(this);
        files.driver.host().spawn("space file sync", () -> {
            try {
                sync(partial);
                if (syncFailure == null) {
                    folder.force();
                } else {
                    var unused = locked(CANNOT_WRITE, () -> {
                        discardIfUnsynced();
                        return true;
                    });
                }
            } catch (IOException | PeerException failed) {
                // The file has been completed, erased or discarded, or its next write fails too.
            } finally {
                close();
            }
        });
    }

    private void sync(Copy partial) throws IOException {
        syncing.lock();
        try (LogFile file = folder.openExisting(partial.name())) {
            try {
                file.force();
            } catch (IOException failed) {
                syncFailure = failed;
            }
        } finally {
            syncing.unlock();
        }
    }

    /** After a failed sync, reads and later syncs succeed although the disk may lack the data. */
    private void discardIfUnsynced() throws IOException {
        IOException failure = syncFailure;
        if (failure == null) {
            return;
        }
        syncFailure = null;
        // Other devices may lack most of an own file, and only its repaired chunks are in doubt.
        if (copy != null && !copy.own()) {
            files.store.deleteIfPossible(copy.name());
            forget();
        }
        throw failure;
    }

    private void rename(Copy from, Copy to) throws IOException {
        folder.rename(from.name(), to.name());
        copy = to;
    }

    /** Notes that the folder no longer has the file. */
    private void forget() {
        boolean wasComplete = copy != null && copy.complete();
        copy = null;
        setPresent(0, layout.chunks(), false);
        files.remove(layout.pin());
        if (wasComplete) {
            files.onDamage();
        }
    }

    /** Deletes the file if a condition still holds once no other thread reads or writes it. Its present users fail from then on. */
    void eraseIf(BooleanSupplier condition) throws IOException {
        lock.lock();
        try {
            if (!erased && condition.getAsBoolean()) {
                Copy stored = files.find(layout.pin()).orElse(null);
                if (stored != null) {
                    folder.delete(stored.name());
                }
                erased = true;
                files.remove(layout.pin());
                files.store.detach(this);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Ends one use, which {@link FileStore#open} or {@link FileStore#retain} has begun. */
    @Override
    public void close() {
        files.store.release(this);
    }
}

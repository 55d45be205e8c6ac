package dev.starling.internal.host.store;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The file of a log, whatever its format. The format finds the end of its last complete record, and passes it to {@link #resume}. This class
 * then makes appends durable by four rules:
 *
 * <ol>
 *   <li>The remainder of an interrupted append is cut off before the next one.
 *   <li>Bytes whose sync may have failed, in this process or another, are written again. Linux keeps them readable, but no later sync writes them.
 *   <li>The first sync includes the folder, because the process that created the file may have ended before that.
 *   <li>A file that has lost its name is not created again, which would hide the loss.
 * </ol>
 *
 * <p>It opens the file when necessary, also after {@link #close}. The caller excludes other threads and processes.
 */
public final class AppendOnlyFile implements Closeable {
    private static final int COPY_BYTES = 256 << 10;

    /** Receives the bytes of a file in order. */
    public interface Sink {
        void append(ByteBuffer bytes) throws IOException;
    }

    /** Writes the content of a new file. */
    public interface Content {
        void writeTo(Sink sink) throws IOException;
    }

    private final LogFolder folder;
    private final String name;
    private @Nullable LogFile file;
    private long length;
    private long syncedLength;
    private boolean nameSynced;
    /** Whether the first two rules are still to be applied. */
    private boolean inDoubt = true;

    /** Creates an empty log, which overwrites an existing file unless {@link #resume} is called. */
    public AppendOnlyFile(LogFolder folder, String name) {
        this.folder = folder;
        this.name = name;
    }

    /**
     * Continues an existing file.
     *
     * @param end the position of the next record
     * @param provenLength a length up to which the file is known to be durable
     */
    public void resume(long end, long provenLength) {
        length = end;
        syncedLength = Math.min(end, provenLength);
        inDoubt = true;
    }

    /** Returns the position of the next record. A failed append does not change it. */
    public long length() {
        return length;
    }

    public long syncedLength() {
        return syncedLength;
    }

    /** Returns whether the folder's entry for the file is known to be durable. */
    public boolean isNameSynced() {
        return nameSynced;
    }

    /** Notes that another process has replaced or removed the file. */
    public void onReplaced() {
        nameSynced = false;
        resume(0, 0);
    }

    /** Opens the file, or creates it if the log is empty. The other methods do this themselves. */
    public void open() throws IOException {
        prepared();
    }

    private LogFile prepared() throws IOException {
        LogFile open = file;
        if (open == null) {
            open = length == 0 ? folder.open(name) : folder.openExisting(name);
            file = open;
        }
        if (inDoubt) {
            open.truncate(length);
            copy(syncedLength, length, open);
            inDoubt = false;
        }
        return open;
    }

    private void copy(long from, long until, LogFile to) throws IOException {
        for (long at = from; at < until; at += COPY_BYTES) {
            to.write(ByteBuffer.wrap(folder.read(name, at, (int) Math.min(COPY_BYTES, until - at))), at);
        }
    }

    /** Appends bytes, which are durable after the next {@link #sync}. */
    public void append(ByteBuffer bytes) throws IOException {
        LogFile open = prepared();
        inDoubt = true;
        write(bytes, open);
        inDoubt = false;
    }

    private void write(ByteBuffer bytes, LogFile to) throws IOException {
        int count = bytes.remaining();
        to.write(bytes, length);
        length += count;
    }

    /** Blocks until the whole log is durable. */
    public void sync() throws IOException {
        LogFile open = prepared();
        inDoubt = true;
        open.force();
        inDoubt = false;
        if (!nameSynced) {
            folder.force();
            nameSynced = true;
        }
        syncedLength = length;
    }

    /** Durably removes what has been appended after a position, so that a failed change does not take effect later. */
    public void rollBack(long end) throws IOException {
        resume(end, syncedLength);
        if (file != null) {
            file.truncate(end);
            file.force();
        }
    }

    /** Replaces the file atomically and durably. After a failure it has either content, and the caller must {@link #resume} it. */
    public void replace(Content content) throws IOException {
        close();
        onReplaced();
        new AtomicFile(folder, name).replace(next -> content.writeTo(bytes -> write(bytes, next)));
        syncedLength = length;
        nameSynced = true;
    }

    /** Copies a damaged file to a name that no earlier copy has. This must precede any change of it. */
    public void preserveDamaged() throws IOException {
        long size = folder.size(name);
        new AtomicFile(folder, new AtomicFile(folder, name).damagedName()).replace(aside -> copy(0, size, aside));
    }

    /** Closes the file descriptor without a sync. */
    @Override
    public void close() throws IOException {
        LogFile open = file;
        file = null;
        if (open != null) {
            open.close();
        }
    }
}

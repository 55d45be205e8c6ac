package dev.starling.internal.simulator.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.NonReadableChannelException;
import java.nio.channels.NonWritableChannelException;
import java.nio.channels.OverlappingFileLockException;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;

/** An open file on a simulated disk. It is closed when its process ends. */
final class DiskChannel extends FileChannel {
    private static final int TRANSFER_BYTES = 1 << 20;

    private final Disk disk;
    private final Path path;
    private final Inode inode;
    private final Set<OpenOption> options;
    private final int generation;
    private long position;

    DiskChannel(Disk disk, Path path, Inode inode, Set<OpenOption> options) {
        this.disk = disk;
        this.path = path;
        this.inode = inode;
        this.options = options;
        generation = disk.generation();
    }

    static boolean writes(Set<? extends OpenOption> options) {
        return options.contains(StandardOpenOption.WRITE) || options.contains(StandardOpenOption.APPEND);
    }

    private boolean isUsable() {
        return isOpen() && generation == disk.generation();
    }

    private void requireOpen() throws IOException {
        if (!isUsable()) {
            throw new ClosedChannelException();
        }
    }

    private void requireWritable() throws IOException {
        requireOpen();
        if (!writes(options)) {
            throw new NonWritableChannelException();
        }
    }

    private static long requireNotNegative(long offset) {
        if (offset < 0) {
            throw new IllegalArgumentException("a position or size must not be negative, but is " + offset);
        }
        return offset;
    }

    @Override
    public int read(ByteBuffer into, long at) throws IOException {
        requireOpen();
        if (writes(options) && !options.contains(StandardOpenOption.READ)) {
            throw new NonReadableChannelException();
        }
        if (inode.type == Inode.Type.FOLDER) {
            throw Disk.error(path, "Is a directory");
        }
        disk.beginRead(path);
        return inode.data.read(into, requireNotNegative(at));
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
        int count = read(into, position);
        position += Math.max(count, 0);
        return count;
    }

    @Override
    public long read(ByteBuffer[] buffers, int offset, int length) throws IOException {
        long start = position;
        for (int i = offset; i < offset + length; i++) {
            if (read(buffers[i]) < 0 && position == start) {
                return -1;
            }
        }
        return position - start;
    }

    @Override
    public int write(ByteBuffer from, long at) throws IOException {
        requireWritable();
        int count = disk.write(path, inode, from, requireNotNegative(at));
        if (options.contains(StandardOpenOption.SYNC) || options.contains(StandardOpenOption.DSYNC)) {
            force(false);
        }
        return count;
    }

    @Override
    public int write(ByteBuffer from) throws IOException {
        long start = position();
        int count = write(from, start);
        position = start + count;
        return count;
    }

    @Override
    public long write(ByteBuffer[] buffers, int offset, int length) throws IOException {
        long count = 0;
        for (int i = offset; i < offset + length; i++) {
            count += write(buffers[i]);
            if (buffers[i].hasRemaining()) {
                break;
            }
        }
        return count;
    }

    @Override
    public long position() throws IOException {
        requireOpen();
        return options.contains(StandardOpenOption.APPEND) ? size() : position;
    }

    @Override
    public FileChannel position(long value) throws IOException {
        requireOpen();
        position = requireNotNegative(value);
        return this;
    }

    @Override
    public long size() throws IOException {
        requireOpen();
        return inode.data.size();
    }

    @Override
    public FileChannel truncate(long size) throws IOException {
        requireWritable();
        disk.truncate(path, inode, requireNotNegative(size));
        position = Math.min(position, size);
        return this;
    }

    @Override
    public void force(boolean metadata) throws IOException {
        requireOpen();
        disk.sync(path, inode);
    }

    @Override
    public long transferTo(long at, long count, WritableByteChannel target) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(Math.clamp(Math.min(count, size() - at), 0, TRANSFER_BYTES));
        return read(buffer, at) <= 0 ? 0 : target.write(buffer.flip());
    }

    @Override
    public long transferFrom(ReadableByteChannel source, long at, long count) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(count, TRANSFER_BYTES));
        source.read(buffer);
        buffer.flip();
        while (buffer.hasRemaining()) {
            write(buffer, at + buffer.position());
        }
        return buffer.limit();
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long at, long size) {
        throw Disk.unsupported("memory-mapped files");
    }

    @Override
    public FileLock lock(long at, long size, boolean shared) throws IOException {
        return tryLock(at, size, shared);
    }

    /** A host runs one process, so a conflict is always one within a JVM. */
    @Override
    public FileLock tryLock(long at, long size, boolean shared) throws IOException {
        requireOpen();
        inode.locks.removeIf(lock -> !lock.isValid());
        if (inode.locks.stream().anyMatch(lock -> lock.overlaps(at, size))) {
            throw new OverlappingFileLockException();
        }
        inode.locks.add(new FileLock(this, at, size, shared) {
            @Override
            public boolean isValid() {
                return isUsable() && inode.locks.contains(this);
            }

            @Override
            public void release() {
                inode.locks.remove(this);
            }
        });
        return inode.locks.getLast();
    }

    @Override
    protected void implCloseChannel() {}
}

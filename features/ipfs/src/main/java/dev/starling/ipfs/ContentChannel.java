package dev.starling.ipfs;

import dev.starling.internal.ipfs.unixfs.UnixFsNode;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.NonWritableChannelException;
import java.nio.channels.SeekableByteChannel;

/** A read-only channel on a file in IPFS. Only {@link #close} is thread-safe. */
final class ContentChannel implements SeekableByteChannel {
    private final UnixFs fs;
    private final FileReader reader;
    private final long size;
    private long position;
    private volatile boolean open = true;

    ContentChannel(UnixFs fs, UnixFsNode.File root) {
        this.fs = fs;
        reader = FileReader.seekable(fs, root);
        size = root.bytes();
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
        checkOpen();
        if (position >= size) {
            return -1;
        }
        if (!into.hasRemaining()) {
            return 0;
        }
        try {
            ByteBuffer data = reader.read(position);
            int bytes = Math.min(data.remaining(), into.remaining());
            into.put(data.limit(bytes));
            position += bytes;
            return bytes;
        } catch (PeerException e) {
            checkOpen();
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public long position() throws IOException {
        checkOpen();
        return position;
    }

    @Override
    public SeekableByteChannel position(long next) throws IOException {
        checkOpen();
        if (next < 0) {
            throw new IllegalArgumentException("the position must not be negative, but it is " + next);
        }
        position = next;
        return this;
    }

    @Override
    public long size() throws IOException {
        checkOpen();
        return size;
    }

    @Override
    public int write(ByteBuffer from) {
        throw new NonWritableChannelException();
    }

    @Override
    public SeekableByteChannel truncate(long length) {
        throw new NonWritableChannelException();
    }

    @Override
    public boolean isOpen() {
        return open;
    }

    @Override
    public void close() {
        open = false;
        fs.close();
    }

    private void checkOpen() throws ClosedChannelException {
        if (!open) {
            throw new ClosedChannelException();
        }
    }
}

package dev.starling.spaces;

import dev.starling.internal.spaces.content.Reference;
import dev.starling.internal.spaces.files.ChunkCipher;
import dev.starling.internal.spaces.files.Layout;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.NonWritableChannelException;
import java.nio.channels.SeekableByteChannel;
import java.util.function.LongConsumer;

/** The plain content of a file. One thread at a time may read it, and any thread may close it. */
final class BlobChannel implements SeekableByteChannel {
    private static final int READ_AHEAD_CHUNKS_MAX = 64;

    private final Download.Reader reader;
    private final Layout layout;
    private final ChunkCipher cipher;

    private long position;
    private int chunk = -1;
    private byte[] plain = new byte[0];
    private int readAhead;

    BlobChannel(Download.Reader reader, Reference reference) {
        this.reader = reader;
        layout = new Layout(reference.pin());
        cipher = new ChunkCipher(reference.key());
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
        if (position >= size()) {
            return -1;
        }
        if (!into.hasRemaining()) {
            return 0;
        }
        int wanted = (int) (position / Layout.CHUNK_BYTES);
        if (wanted != chunk) {
            readAhead = wanted == chunk + 1 ? Math.min(2 * readAhead + 1, READ_AHEAD_CHUNKS_MAX) : 0;
            try {
                load(wanted, Math.min(layout.chunks(), wanted + 1 + readAhead));
            } catch (PeerException failed) {
                requireOpen();
                throw new IOException(failed.getMessage(), failed);
            }
        }
        int offset = (int) (position % Layout.CHUNK_BYTES);
        int count = Math.min(plain.length - offset, into.remaining());
        into.put(plain, offset, count);
        position += count;
        return count;
    }

    /** Writes the whole file, which is local afterwards. */
    void copyTo(OutputStream output, LongConsumer progress) throws IOException {
        for (int next = 0; next < layout.chunks(); next++) {
            load(next, layout.chunks());
            output.write(plain);
            progress.accept((long) next * Layout.CHUNK_BYTES + plain.length);
        }
        reader.fetchAll();
    }

    private void load(int wanted, int readAheadEnd) {
        plain = cipher.open(wanted, reader.read(wanted, readAheadEnd))
                .orElseThrow(() -> new PeerException(
                        PeerException.Code.PROTOCOL,
                        "the key in the reference does not decrypt the file; ask its author to add it again"));
        chunk = wanted;
    }

    @Override
    public long position() throws IOException {
        requireOpen();
        return position;
    }

    @Override
    public SeekableByteChannel position(long next) throws IOException {
        requireOpen();
        if (next < 0) {
            throw new IllegalArgumentException("the position must not be negative, but it is " + next);
        }
        position = next;
        return this;
    }

    @Override
    public long size() throws IOException {
        requireOpen();
        return layout.pin().size();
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
        return !reader.isClosed();
    }

    @Override
    public void close() {
        reader.close();
    }

    private void requireOpen() throws ClosedChannelException {
        if (!isOpen()) {
            throw new ClosedChannelException();
        }
    }
}

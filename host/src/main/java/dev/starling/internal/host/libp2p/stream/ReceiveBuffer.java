package dev.starling.internal.host.libp2p.stream;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The received bytes of a stream that its application or state machine has not read. The receive window bounds its size. When it is
 * empty, it retains at most one small chunk, so idle streams use little memory.
 */
public final class ReceiveBuffer {
    private static final int FIRST_BYTES = 1 << 10;
    /** The amount of data from which a pooled chunk is used. Less data occupies at most a few times its own size. */
    private static final int LARGE_BYTES = 8 << 10;

    /**
     * The amount of data from which bytes are copied outside the stream's lock. Such a piece fills at least half a
     * chunk.
     */
    private static final int WHOLE_BYTES = ChunkPool.BYTES / 2;

    /** A contiguous part of the received data. */
    public static final class Piece {
        private final byte[] data;
        private int start;
        private int end;

        private Piece(byte[] data) {
            this.data = data;
        }

        private int fill(ByteBuffer from) {
            int bytes = Math.min(from.remaining(), data.length - end);
            from.get(data, end, bytes);
            end += bytes;
            return bytes;
        }

        public int length() {
            return end - start;
        }

        /** Copies the whole piece and releases its chunk. The caller that removed the piece calls this once. */
        public void moveTo(byte[] into, int offset) {
            System.arraycopy(data, start, into, offset, length());
            ChunkPool.release(data);
        }

        /** Like {@link #moveTo}, without a copy. The buffer is valid only during the reader's call. */
        public void lendTo(Consumer<ByteBuffer> reader) {
            reader.accept(ByteBuffer.wrap(data, start, length()));
            ChunkPool.release(data);
        }
    }

    private final Deque<Piece> pieces = new ArrayDeque<>(2);
    /** The last emptied small chunk, which an idle stream retains for reuse. */
    private byte @Nullable [] small;

    private int size;

    public int size() {
        return size;
    }

    /**
     * Copies data into a new piece without accessing any buffer, so no lock is needed.
     *
     * @return the piece, or null if the remaining data is too small for a piece of its own
     */
    public static @Nullable Piece copyLargePiece(ByteBuffer data) {
        if (data.remaining() < WHOLE_BYTES) {
            return null;
        }
        Piece piece = new Piece(ChunkPool.take());
        piece.fill(data);
        return piece;
    }

    /** Appends a piece that {@link #copyLargePiece} has created. */
    public void add(Piece piece) {
        pieces.addLast(piece);
        size += piece.length();
    }

    public void put(ByteBuffer data) {
        while (data.hasRemaining()) {
            Piece last = pieces.peekLast();
            if (last == null || last.end == last.data.length) {
                last = new Piece(chunk(data.remaining()));
                pieces.addLast(last);
            }
            size += last.fill(data);
        }
    }

    private byte[] chunk(int wanted) {
        byte[] reused = small;
        if (reused != null) {
            small = null;
            return reused;
        }
        if (wanted >= LARGE_BYTES || size >= LARGE_BYTES) {
            return ChunkPool.take(Math.max(wanted, size));
        }
        return new byte[Integer.highestOneBit(Math.max(FIRST_BYTES, wanted) * 2 - 1)];
    }

    /**
     * Removes and returns the first piece if it is large and has at most {@code length} bytes. Otherwise returns null.
     */
    @Nullable
    public Piece takeWhole(int length) {
        Piece first = pieces.peekFirst();
        return first == null || first.length() < WHOLE_BYTES || first.length() > length ? null : takeFirst();
    }

    /** Removes and returns the first piece. The buffer must not be empty. */
    public Piece takeFirst() {
        Piece first = pieces.removeFirst();
        size -= first.length();
        return first;
    }

    /** Removes up to {@code length} bytes and returns their number. */
    public int take(byte[] into, int offset, int length) {
        int wanted = Math.min(length, size);
        int at = offset;
        int last = offset + wanted;
        while (at < last) {
            Piece first = pieces.getFirst();
            int bytes = Math.min(last - at, first.length());
            System.arraycopy(first.data, first.start, into, at, bytes);
            at += bytes;
            first.start += bytes;
            if (first.length() == 0) {
                pieces.removeFirst();
                recycle(first.data);
            }
        }
        size -= wanted;
        return wanted;
    }

    private void recycle(byte[] chunk) {
        if (chunk.length == FIRST_BYTES) {
            small = chunk;
        } else {
            ChunkPool.release(chunk);
        }
    }

    public void clear() {
        pieces.clear();
        small = null;
        size = 0;
    }
}

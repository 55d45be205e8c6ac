package dev.starling.net.quic.stream;

import dev.starling.net.loop.EventLoops;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/** The written data of a stream that has not been passed to quiche. */
public final class UnsentData {
    /** The minimum size of an output buffer, so that consecutive small writes are coalesced. */
    private static final int PIECE_BYTES = 512;

    private final ArrayDeque<ByteBuf> pieces = new ArrayDeque<>(2);

    /** Appends a copy of the data. */
    public void add(ByteBuffer data) {
        int bytes = data.remaining();
        ByteBuf last = pieces.peekLast();
        if (last != null && last.writableBytes() >= bytes) {
            last.writeBytes(data);
        } else {
            pieces.add(EventLoops.buffers()
                    .directBuffer(Math.max(bytes, PIECE_BYTES))
                    .writeBytes(data));
        }
    }

    public boolean isEmpty() {
        return pieces.isEmpty();
    }

    /** Returns the size of the first piece, or 0. */
    public int nextBytes() {
        return isEmpty() ? 0 : pieces.getFirst().readableBytes();
    }

    /** Returns whether this is more than a short message. */
    public boolean isBulk(int packetBytes) {
        return pieces.size() > 2 || nextBytes() > packetBytes;
    }

    /** Removes the first piece or its beginning, which the caller must release. */
    public ByteBuf take(long bytesMax) {
        return nextBytes() > bytesMax ? pieces.getFirst().readRetainedSlice((int) bytesMax) : pieces.removeFirst();
    }

    /** Discards everything, and returns the number of bytes. */
    public int clear() {
        int bytes = pieces.stream().mapToInt(ByteBuf::readableBytes).sum();
        pieces.forEach(ByteBuf::release);
        pieces.clear();
        return bytes;
    }
}

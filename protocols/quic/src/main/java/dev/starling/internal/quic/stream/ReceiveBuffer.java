package dev.starling.internal.quic.stream;

import dev.starling.internal.quic.wire.RangeSet;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Reassembles the incoming bytes of a stream. Its owner limits the offsets and the number of gaps. */
final class ReceiveBuffer {
    /** The offset of the next byte to read. */
    long position;

    private final ChunkedBuffer bytes;
    private final RangeSet received = new RangeSet();

    ReceiveBuffer(ChunkPool.Account pool) {
        bytes = new ChunkedBuffer(pool);
    }

    void put(long offset, byte[] data, int from, int length) {
        int known = Math.clamp(contiguousEnd() - offset, 0, length);
        bytes.put(offset + known, data, from + known, length - known);
        received.add(offset, offset + length);
    }

    /** Returns the offset of the first missing byte. */
    long contiguousEnd() {
        return received.prefix();
    }

    /** Returns the offset after the highest received byte. */
    long end() {
        return received.isEmpty() ? 0 : received.end(received.size() - 1);
    }

    int gaps() {
        return received.size() - (contiguousEnd() > 0 ? 1 : 0);
    }

    /** Returns the next bytes, or null if they are missing. The result is valid until a buffer of the same pool stores data. */
    @Nullable
    ByteBuffer read() {
        if (position == contiguousEnd()) {
            return null;
        }
        ByteBuffer view = bytes.view(position, contiguousEnd());
        position += view.remaining();
        bytes.retain(position, end());
        return view;
    }

    /** Treats everything before an offset, which is at least {@link #end}, as received and read. */
    void skipTo(long offset) {
        position = offset;
        received.add(0, offset);
        bytes.retain(offset, offset);
    }
}

package dev.starling.internal.libp2p.resume;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Splits the bytes of one carrier into frames. It does not buffer data, so a DATA frame may be returned in several parts. */
public final class ResumeDecoder {
    private final ByteBuffer header = ByteBuffer.allocate(ResumeCodec.FRAME_BYTES_MAX);
    /** The part of a DATA frame whose data has not arrived yet. */
    private ResumeFrame.@Nullable Data rest;

    /**
     * Returns the next frame, or null if {@code in} is used up. The data of a {@link ResumeFrame.Data} result begins at the buffer's
     * position, and the caller must advance past it.
     *
     * @throws IllegalArgumentException if the bytes are malformed
     */
    public @Nullable ResumeFrame next(ByteBuffer in) {
        while (in.hasRemaining()) {
            ResumeFrame.Data data = rest;
            if (data != null) {
                return part(data, in.remaining());
            }
            int size = ResumeCodec.frameBytes(header.position() == 0 ? in.get(in.position()) : header.get(0));
            int bytes = Math.min(size - header.position(), in.remaining());
            in.get(header.array(), header.position(), bytes);
            header.position(header.position() + bytes);
            if (header.position() == size) {
                ResumeFrame frame = ResumeCodec.decode(header.flip());
                header.clear();
                if (!(frame instanceof ResumeFrame.Data whole)) {
                    return frame;
                }
                rest = whole;
            }
        }
        return null;
    }

    /** The flags belong to the last part. */
    private ResumeFrame.Data part(ResumeFrame.Data data, int available) {
        if (available >= data.length()) {
            rest = null;
            return data;
        }
        rest = new ResumeFrame.Data(
                data.offset() + available, data.length() - available, data.ackRequested(), data.blocked());
        return new ResumeFrame.Data(data.offset(), available, /* ackRequested= */ false, /* blocked= */ false);
    }
}

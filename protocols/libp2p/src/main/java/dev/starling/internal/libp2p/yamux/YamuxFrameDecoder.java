package dev.starling.internal.libp2p.yamux;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Splits the received bytes into frame headers and body fragments. It buffers at most one incomplete header. */
public final class YamuxFrameDecoder {
    /** The callbacks for the decoded parts. */
    public interface FrameHandler {
        /** Handles a header, which for a Data frame is followed by its body. Returns a fatal rejection, or null. */
        @Nullable
        YamuxRejection header(YamuxFrame frame);

        /** Handles a fragment of the current Data frame's body. {@code last} is true for the final fragment. */
        void body(ByteBuffer fragment, boolean last);
    }

    private final ByteBuffer header = ByteBuffer.allocate(YamuxCodec.HEADER_BYTES);
    private long bodyLeft;

    /** Consumes all of {@code data} and returns null, or stops at a rejected frame and returns the rejection. */
    public @Nullable YamuxRejection feed(ByteBuffer data, FrameHandler handler) {
        while (data.hasRemaining()) {
            if (bodyLeft > 0) {
                int bytes = (int) Math.min(bodyLeft, data.remaining());
                bodyLeft -= bytes;
                handler.body(data.slice(data.position(), bytes), bodyLeft == 0);
                data.position(data.position() + bytes);
                continue;
            }
            YamuxFrame frame = next(data);
            if (frame == null) {
                return null;
            }
            YamuxRejection refused = handler.header(frame);
            if (refused != null) {
                return refused;
            }
            bodyLeft = frame.type() == YamuxCodec.DATA ? frame.length() : 0;
        }
        return null;
    }

    private @Nullable YamuxFrame next(ByteBuffer data) {
        if (header.position() == 0 && data.remaining() >= YamuxCodec.HEADER_BYTES) {
            return YamuxCodec.read(data);
        }
        while (header.hasRemaining() && data.hasRemaining()) {
            header.put(data.get());
        }
        if (header.hasRemaining()) {
            return null;
        }
        YamuxFrame frame = YamuxCodec.read(header.flip());
        header.clear();
        return frame;
    }
}

package dev.starling.internal.libp2p.yamux;

import java.nio.ByteBuffer;

/**
 * An input of a stream multiplexer.
 *
 * <p>A stream is identified by its stream id on the wire, which is never reused on a connection; 62 bits suffice for
 * all existing multiplexers. Buffers are borrowed: the machine has consumed or copied all their data when
 * {@code handle} returns. Inputs for a stream that no longer exists are ignored, because it may have been reset while
 * they were queued. The machine is not reentrant, so no input may be passed from inside {@code Env.out}.
 */
public sealed interface MuxInput {
    /** The underlying connection is established. This input comes once, before all others. */
    record Begin() implements MuxInput {}

    /** The inputs that only a multiplexer on a byte stream receives. */
    sealed interface OfByteStream extends MuxInput {}

    /** Bytes from the remote peer, in order and split at arbitrary positions. */
    record FromBelow(ByteBuffer data) implements OfByteStream {}

    /** The remote peer sends nothing more, which ends all streams. */
    record EndBelow() implements OfByteStream {}

    /**
     * Grants credit for sending additional bytes to the layers below. The initial credit is zero.
     *
     * @param bytes the additional credit, at least 0
     */
    record Room(int bytes) implements OfByteStream {}

    /** A transport with its own streams, such as QUIC, has events for them. */
    record Poll() implements MuxInput {}

    /**
     * Opens a stream. The result, which may come later, is {@link MuxOutput.Opened} or {@link MuxOutput.Refused}.
     *
     * @param token an arbitrary value that identifies the result
     */
    record Open(long token) implements MuxInput {}

    /**
     * Writes bytes to a stream. Their number must not exceed the unused credit from {@link MuxOutput.Writable}.
     *
     * @param headroomBytes the number of bytes before the buffer's position that the machine may overwrite, as it may
     *     bytes that it has sent. With {@link #HEADROOM_BYTES}, large writes are framed in place without copying
     */
    record Write(long stream, ByteBuffer data, int headroomBytes) implements MuxInput {
        /** The size of a frame header. */
        public static final int HEADROOM_BYTES = YamuxCodec.HEADER_BYTES;

        /** Checks that the buffer has the stated headroom. */
        public Write {
            if (headroomBytes < 0 || headroomBytes > data.position()) {
                throw new IllegalArgumentException("the buffer needs " + headroomBytes
                        + " free bytes for a frame header before its position, which is " + data.position());
            }
        }

        /** Creates a write without headroom, whose bytes are copied. */
        public Write(long stream, ByteBuffer data) {
            this(stream, data, 0);
        }
    }

    /** Half-closes a stream. Data that was already written is still sent, and reading continues. */
    record Finish(long stream) implements MuxInput {}

    /** Resets a stream, which ends both directions immediately. */
    record Reset(long stream) implements MuxInput {}

    /** Stops reading a stream. Unconsumed data and any further data are discarded. */
    record StopReading(long stream) implements MuxInput {}

    /**
     * Reports that the application has read this many bytes from {@link MuxOutput.Data}. Only this input opens the
     * receive window. A stream that is closed in both directions is released only after all its bytes have been
     * consumed.
     */
    record Consumed(long stream, int bytes) implements MuxInput {}

    /** Measures the RTT. The result is {@link MuxOutput.Pong} or {@link MuxOutput.Refused}. */
    record Ping(long token) implements MuxInput {}

    /**
     * Stops accepting new streams from the remote peer. With {@link MuxCode#NORMAL}, existing streams continue. The
     * GoAway frame is sent once the last of them has ended and all written data has arrived, and
     * {@link MuxOutput.Closed} follows. Any other code closes the connection immediately.
     */
    record GoAway(MuxCode code) implements MuxInput {}

    /** The machine's deadline has been reached. */
    record Tick() implements MuxInput {}
}

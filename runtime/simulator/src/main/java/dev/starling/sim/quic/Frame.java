package dev.starling.sim.quic;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * A frame of the QUIC model.
 *
 * @param stream the stream id, or 0 if the frame concerns the connection
 */
record Frame(Type type, int stream, long value) {
    static final int HEADER_BYTES = 1 + Integer.BYTES + Long.BYTES;
    private static final List<Type> TYPES = List.of(Type.values());

    enum Type {
        OPEN,
        /** The value is the number of bytes that follow. */
        DATA,
        FIN,
        RESET,
        /** The value is the offset up to which the stream may be sent. */
        LIMIT,
        /** The value is the offset up to which every stream may be sent. */
        INITIAL_LIMIT,
        /** The receiver may open one more stream. */
        STREAM_CREDIT,
        PING,
        PONG
    }

    ByteBuffer encode() {
        return ByteBuffer.allocate(HEADER_BYTES)
                .put((byte) TYPES.indexOf(type))
                .putInt(stream)
                .putLong(value)
                .flip();
    }

    static Frame decode(ByteBuffer header) {
        return new Frame(TYPES.get(header.get()), header.getInt(), header.getLong());
    }
}

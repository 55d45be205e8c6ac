package dev.starling.internal.webrtc.sctp;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/** The types, flags and sizes of chunks (RFC 9260 §3.2), and the arithmetic of their sequence numbers. */
final class Chunk {
    static final int DATA = 0;
    static final int INIT = 1;
    static final int INIT_ACK = 2;
    static final int SACK = 3;
    static final int HEARTBEAT = 4;
    static final int HEARTBEAT_ACK = 5;
    static final int ABORT = 6;
    static final int SHUTDOWN = 7;
    static final int SHUTDOWN_ACK = 8;
    static final int ERROR = 9;
    static final int COOKIE_ECHO = 10;
    static final int COOKIE_ACK = 11;
    static final int SHUTDOWN_COMPLETE = 14;
    static final int RE_CONFIG = 130;
    static final int FORWARD_TSN = 192;

    static final int END = 1;
    static final int BEGINNING = 2;
    static final int UNORDERED = 4;
    static final int SACK_IMMEDIATELY = 8;

    static final int HEADER_BYTES = 4;
    static final int DATA_HEADER_BYTES = 16;

    private Chunk() {}

    static int padded(int length) {
        return (length + 3) & ~3;
    }

    /** Returns the 64-bit TSN that is closest to a known one and has the given low 32 bits. */
    static long unwrap(int tsn, long near) {
        int distance = tsn - (int) near;
        return near + distance;
    }

    /**
     * Returns the value of the chunk or parameter whose two type bytes have just been read, and skips its padding.
     *
     * @throws BufferUnderflowException if its length is invalid
     */
    static ByteBuffer value(ByteBuffer in) {
        int length = in.getChar() - HEADER_BYTES;
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        ByteBuffer value = in.slice(in.position(), length);
        in.position(Math.min(in.limit(), in.position() + padded(length)));
        return value;
    }

    static byte[] rest(ByteBuffer in) {
        byte[] rest = new byte[in.remaining()];
        in.get(rest);
        return rest;
    }
}

package dev.starling.internal.webrtc.sctp;

import dev.starling.core.Bytes;
import java.nio.ByteBuffer;

/**
 * The content of an INIT or INIT ACK chunk (RFC 9260 §3.3.2, §3.3.3).
 *
 * @param streams the number of streams that are usable in both directions
 * @param cookie the state cookie of an INIT ACK, or empty
 */
record Init(int tag, long windowBytes, int streams, int initialTsn, boolean forwardTsn, Bytes cookie) {
    static final int STREAMS_MAX = 0xffff;

    private static final int STATE_COOKIE = 7;
    private static final int SUPPORTED_EXTENSIONS = 0x8008;
    private static final int FORWARD_TSN_SUPPORTED = 0xc000;

    static Init read(ByteBuffer chunk) throws ProtocolViolation {
        int tag = chunk.getInt();
        long windowBytes = Integer.toUnsignedLong(chunk.getInt());
        int streams = Math.min(chunk.getChar(), chunk.getChar());
        int initialTsn = chunk.getInt();
        if (tag == 0 || streams == 0) {
            throw new ProtocolViolation("an INIT or INIT ACK chunk has no tag or no streams");
        }
        boolean forwardTsn = false;
        Bytes cookie = Bytes.EMPTY;
        while (chunk.hasRemaining()) {
            int type = chunk.getChar();
            ByteBuffer value = Chunk.value(chunk);
            forwardTsn |= type == FORWARD_TSN_SUPPORTED;
            while (type == SUPPORTED_EXTENSIONS && value.hasRemaining()) {
                forwardTsn |= value.get() == (byte) Chunk.FORWARD_TSN;
            }
            if (type == STATE_COOKIE) {
                cookie = Bytes.wrap(Chunk.rest(value));
            }
        }
        return new Init(tag, windowBytes, streams, initialTsn, forwardTsn, cookie);
    }

    /** Writes an INIT, or an INIT ACK with the cookie, whose length must be a multiple of 4. */
    void write(int type, PacketWriter writer) {
        int cookieBytes = type == Chunk.INIT_ACK ? Chunk.HEADER_BYTES + cookie.length() : 0;
        ByteBuffer chunk = writer.chunk(type, 0, 26 + cookieBytes)
                .putInt(tag)
                .putInt((int) windowBytes)
                .putChar((char) streams)
                .putChar((char) streams)
                .putInt(initialTsn);
        if (cookieBytes > 0) {
            chunk.putChar((char) STATE_COOKIE).putChar((char) cookieBytes).put(cookie.backingArray());
        }
        chunk.putChar((char) FORWARD_TSN_SUPPORTED).putChar((char) 4);
        chunk.putChar((char) SUPPORTED_EXTENSIONS)
                .putChar((char) 6)
                .put((byte) Chunk.RE_CONFIG)
                .put((byte) Chunk.FORWARD_TSN);
    }
}

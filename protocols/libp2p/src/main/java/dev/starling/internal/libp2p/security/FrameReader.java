package dev.starling.internal.libp2p.security;

import dev.starling.internal.libp2p.security.handshake.SecureChannelException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Splits a byte stream into frames, each with a header whose last two bytes are the big-endian body length.
 *
 * <p>Frames are copied into a buffer that grows with the received data, not with the announced length. A frame that is
 * complete in the input buffer may be exposed in place instead.
 */
final class FrameReader {
    private static final int CAPACITY_BYTES_MIN = 64;
    /** The buffer is retained between frames only if it is larger than this. */
    private static final int RETAINED_BYTES_MIN = 4096;

    private static final byte[] NOTHING = {};

    private final int headerBytes;
    /** The offset of the body in the buffer. If it is not 0, the header precedes the body. */
    private final int bodyAt;

    private byte[] partial = NOTHING;
    private int buffered;
    private boolean inBody;
    /** The body length of the frame whose header has been read. */
    private int announced;

    private byte[] array = partial;
    private int from;
    private int length;

    /** Creates a reader that exposes each body with its header directly before it. */
    static FrameReader withHeaders(int headerBytes) {
        return new FrameReader(headerBytes, headerBytes);
    }

    /**
     * Creates a reader that exposes each body at the start of an array. The JDK's ChaCha20-Poly1305 decrypts such data
     * in place, and copies other data twice.
     */
    static FrameReader atArrayStart(int headerBytes) {
        return new FrameReader(headerBytes, 0);
    }

    private FrameReader(int headerBytes, int bodyAt) {
        this.headerBytes = headerBytes;
        this.bodyAt = bodyAt;
    }

    /**
     * Advances to the next frame.
     *
     * @return false if {@code data} has been consumed and more bytes are needed
     */
    boolean next(ByteBuffer data, int lengthMin, int lengthMax) throws SecureChannelException {
        if (!midFrame() && !data.hasRemaining()) {
            releaseIfSmall();
            return false;
        }
        if (!inBody) {
            if (buffered == 0 && exposeInPlace(data, lengthMin, lengthMax)) {
                return true;
            }
            fill(data, headerBytes);
            if (buffered < headerBytes) {
                return false;
            }
            announced = checked(length(partial[headerBytes - 2], partial[headerBytes - 1]), lengthMin, lengthMax);
            inBody = true;
            buffered = bodyAt;
        }
        fill(data, bodyAt + announced);
        if (buffered < bodyAt + announced) {
            return false;
        }
        expose(partial, bodyAt, announced);
        buffered = 0;
        inBody = false;
        return true;
    }

    /** Exposes the next frame without copying, if it is complete in an array-backed buffer. */
    private boolean exposeInPlace(ByteBuffer data, int lengthMin, int lengthMax) throws SecureChannelException {
        if (bodyAt == 0 || !data.hasArray() || data.remaining() < headerBytes) {
            return false;
        }
        int lengthAt = data.position() + headerBytes - 2;
        int bytes = checked(length(data.get(lengthAt), data.get(lengthAt + 1)), lengthMin, lengthMax);
        if (data.remaining() - headerBytes < bytes) {
            return false;
        }
        expose(data.array(), data.arrayOffset() + data.position() + headerBytes, bytes);
        data.position(data.position() + headerBytes + bytes);
        return true;
    }

    /** Decodes the length without {@code getShort}, because a borrowed buffer may have either byte order. */
    private static int length(byte high, byte low) {
        return (high & 0xff) << 8 | (low & 0xff);
    }

    private static int checked(int announced, int lengthMin, int lengthMax) throws SecureChannelException {
        if (announced < lengthMin) {
            throw new SecureChannelException(
                    "frame-too-short", "received a frame of " + announced + " bytes; the minimum is " + lengthMin);
        }
        if (announced > lengthMax) {
            throw new SecureChannelException(
                    "frame-too-long", "received a frame of " + announced + " bytes; the maximum is " + lengthMax);
        }
        return announced;
    }

    private void fill(ByteBuffer data, int wanted) {
        int count = Math.min(wanted - buffered, data.remaining());
        if (count <= 0) {
            return;
        }
        if (buffered + count > partial.length) {
            int capacity = Math.max(CAPACITY_BYTES_MIN, Math.max(buffered + count, 2 * partial.length));
            partial = Arrays.copyOf(partial, Math.min(capacity, headerBytes + 0xffff));
        }
        data.get(partial, buffered, count);
        buffered += count;
    }

    /**
     * Releases a small buffer, so that an idle connection holds no memory. A busy connection reuses its large buffer.
     */
    private void releaseIfSmall() {
        if (partial.length <= RETAINED_BYTES_MIN) {
            releaseBuffer();
        }
    }

    private void expose(byte[] in, int at, int bytes) {
        array = in;
        from = at;
        length = bytes;
    }

    /** Returns whether an incomplete frame has been received. */
    boolean midFrame() {
        return inBody || buffered > 0;
    }

    /**
     * Returns the array that contains the current frame. It is valid until the next call of {@link #next}, and no
     * longer than the input buffer.
     */
    byte[] array() {
        return array;
    }

    int from() {
        return from;
    }

    int length() {
        return length;
    }

    /** Releases the reassembly buffer, unless it holds an incomplete frame. */
    void releaseBuffer() {
        if (!midFrame()) {
            partial = NOTHING;
            array = NOTHING;
        }
    }

    /** Returns the size of the reassembly buffer. */
    int capacity() {
        return partial.length;
    }
}

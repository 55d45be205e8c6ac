package dev.starling.internal.http.websocket;

import dev.starling.internal.http.netty.SocketBuffers;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Encodes the headers of outgoing WebSocket frames and applies masks (RFC 6455 §5.2, §5.3). */
public final class FrameEncoder {
    public static final int CONTINUATION = 0;
    public static final int TEXT = 1;
    public static final int BINARY = 2;
    public static final int CLOSE = 8;
    public static final int PING = 9;
    public static final int PONG = 10;

    /** The longest payload of Close, Ping and Pong. */
    public static final int CONTROL_BYTES_MAX = 125;

    public static final int NORMAL = 1000;

    private static final int FINAL = 0x80;
    private static final int MASKED = 0x80;
    private static final int LENGTH_16 = 126;
    private static final int LENGTH_64 = 127;
    private static final int MASK_BYTES = 4;

    private FrameEncoder() {}

    /** Returns the size of the largest header. */
    public static int headroom(boolean masked) {
        return masked ? 10 + MASK_BYTES : 10;
    }

    /**
     * Turns a buffer into a frame by writing the header into its {@link #headroom}.
     *
     * @param mask the masking key, if {@code masked}
     */
    @SuppressWarnings("exports") // Only this module calls it.
    public static void frame(ByteBuf bytes, int opcode, boolean masked, int mask) {
        int length = bytes.readableBytes();
        if (masked) {
            xor(bytes.nioBuffer(), mask);
        }
        int head = (length < LENGTH_16 ? 2 : length <= 0xffff ? 4 : 10) + (masked ? MASK_BYTES : 0);
        int at = bytes.readerIndex() - head;
        bytes.readerIndex(at);
        bytes.setByte(at, FINAL | opcode);
        int bit = masked ? MASKED : 0;
        if (length < LENGTH_16) {
            bytes.setByte(at + 1, bit | length);
        } else if (length <= 0xffff) {
            bytes.setByte(at + 1, bit | LENGTH_16);
            bytes.setShort(at + 2, length);
        } else {
            bytes.setByte(at + 1, bit | LENGTH_64);
            bytes.setLong(at + 2, length);
        }
        if (masked) {
            bytes.setInt(at + head - MASK_BYTES, mask);
        }
    }

    /** Returns the head of a client's frame. */
    static byte[] maskedHead(int opcode, int length, boolean last, int mask) {
        byte[] head = head(opcode, length, last);
        head[1] |= (byte) MASKED;
        return ByteBuffer.allocate(head.length + MASK_BYTES)
                .put(head)
                .putInt(mask)
                .array();
    }

    /** Returns the head of a server's frame; {@code last} marks the last fragment of a message. */
    public static byte[] head(int opcode, int length, boolean last) {
        byte first = (byte) (last ? FINAL | opcode : opcode);
        if (length < LENGTH_16) {
            return new byte[] {first, (byte) length};
        }
        ByteBuffer head = ByteBuffer.allocate(headroom(false)).put(first);
        if (length <= 0xffff) {
            head.put((byte) LENGTH_16).putShort((short) length);
        } else {
            head.put((byte) LENGTH_64).putLong(length);
        }
        return Arrays.copyOf(head.array(), head.position());
    }

    /** Returns a Close, Ping or Pong frame. */
    @SuppressWarnings("exports") // Only this module calls it.
    public static ByteBuf control(int opcode, byte[] payload, boolean masked, int mask) {
        int headroom = headroom(masked);
        ByteBuf frame = SocketBuffers.pool().directBuffer(headroom + payload.length);
        frame.setIndex(headroom, headroom).writeBytes(payload);
        frame(frame, opcode, masked, mask);
        return frame;
    }

    /** Returns the payload of a Close frame. */
    public static byte[] closePayload(int code, String reason) {
        byte[] text = reason.getBytes(StandardCharsets.US_ASCII);
        byte[] payload = new byte[2 + Math.min(text.length, CONTROL_BYTES_MAX - 2)];
        payload[0] = (byte) (code >>> 8);
        payload[1] = (byte) code;
        System.arraycopy(text, 0, payload, 2, payload.length - 2);
        return payload;
    }

    /**
     * Masks or unmasks a buffer in place, from its position to its limit.
     *
     * @param mask the big-endian key, rotated to apply to the first byte
     */
    public static void xor(ByteBuffer bytes, int mask) {
        bytes.order(ByteOrder.BIG_ENDIAN);
        long wide = ((mask & 0xffff_ffffL) << 32) | (mask & 0xffff_ffffL);
        int at = bytes.position();
        int limit = bytes.limit();
        for (; at <= limit - Long.BYTES; at += Long.BYTES) {
            bytes.putLong(at, bytes.getLong(at) ^ wide);
        }
        for (int i = 0; at < limit; at++, i++) {
            bytes.put(at, (byte) (bytes.get(at) ^ (mask >>> (24 - 8 * (i & 3)))));
        }
    }
}

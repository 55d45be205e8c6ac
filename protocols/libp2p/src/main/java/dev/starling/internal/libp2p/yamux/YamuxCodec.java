package dev.starling.internal.libp2p.yamux;

import dev.starling.config.YamuxConfig;
import java.nio.ByteBuffer;

/**
 * Encodes and decodes the 12-byte yamux header (spec, Framing): version, type, flags, stream id and length, in
 * big-endian order.
 */
public final class YamuxCodec {
    public static final int HEADER_BYTES = 12;

    /** The initial window that both sides assume for a new stream (spec, Flow Control). */
    public static final int FIRST_WINDOW = YamuxConfig.Windows.INITIAL_BYTES;

    /**
     * The part of the initial window that we use. nim-libp2p up to 2.2.1 accepts only this much, and closes the
     * connection if it receives more.
     */
    static final int FIRST_CREDIT = 256_000;

    /** The part of a send window that we never use. */
    static final int UNUSED_CREDIT = FIRST_WINDOW - FIRST_CREDIT;

    /** The maximum of lengths and windows, which are unsigned 32-bit numbers. */
    static final long UINT32_MAX = 0xFFFF_FFFFL;

    static final int VERSION = 0;

    public static final int DATA = 0;
    public static final int WINDOW_UPDATE = 1;
    static final int PING = 2;
    public static final int GO_AWAY = 3;

    public static final int SYN = 1;
    public static final int ACK = 2;
    public static final int FIN = 4;
    public static final int RST = 8;

    private YamuxCodec() {}

    /** Reads a header. {@code in} must have at least {@link #HEADER_BYTES} remaining. The fields are not validated. */
    static YamuxFrame read(ByteBuffer in) {
        int at = in.position();
        in.position(at + HEADER_BYTES);
        return new YamuxFrame(
                in.get(at) & 0xFF,
                in.get(at + 1) & 0xFF,
                (int) unsigned(in, at + 2, 2),
                unsigned(in, at + 4, 4),
                unsigned(in, at + 8, 4));
    }

    /** Reads a big-endian number regardless of the byte order of {@code in}, which belongs to the caller. */
    private static long unsigned(ByteBuffer in, int at, int bytes) {
        long value = 0;
        for (int i = 0; i < bytes; i++) {
            value = (value << 8) | (in.get(at + i) & 0xFF);
        }
        return value;
    }

    /** Writes a header. {@code out} must be big-endian and have room for it. */
    public static void put(ByteBuffer out, int type, int flags, long stream, long length) {
        out.put((byte) VERSION).put((byte) type).putShort((short) flags);
        out.putInt((int) stream).putInt((int) length);
    }
}

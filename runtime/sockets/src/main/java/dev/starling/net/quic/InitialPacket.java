package dev.starling.net.quic;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * The header of a QUIC v1 Initial packet (RFC 9000 §17.2.2).
 *
 * @param token a view into the packet's buffer; empty if the client has no token
 */
record InitialPacket(byte[] destinationId, byte[] sourceId, ByteBuf token) {
    static final int VERSION_1 = 1;

    /** Long header, fixed bit, type 0. */
    private static final int KIND_MASK = 0xf0;

    private static final int KIND = 0xc0;
    private static final int ID_BYTES_MAX = 20;

    /** Parses the header. Returns null for other packet types and for truncated packets. */
    static @Nullable InitialPacket of(ByteBuf packet) {
        int at = packet.readerIndex();
        int end = packet.writerIndex();
        if (end - at < 7 || (packet.getByte(at) & KIND_MASK) != KIND || packet.getInt(at + 1) != VERSION_1) {
            return null;
        }
        at += 5;
        byte[] destination = id(packet, at, end);
        if (destination == null) {
            return null;
        }
        at += 1 + destination.length;
        byte[] source = id(packet, at, end);
        if (source == null) {
            return null;
        }
        at += 1 + source.length;
        int lengthBytes = at < end ? 1 << ((packet.getByte(at) & 0xc0) >> 6) : 1;
        if (at + lengthBytes > end) {
            return null;
        }
        // The first two bits give the length of a variable-length integer (RFC 9000 §16).
        long length = packet.getByte(at) & 0x3f;
        for (int i = 1; i < lengthBytes; i++) {
            length = length << 8 | packet.getUnsignedByte(at + i);
        }
        at += lengthBytes;
        return length > end - at ? null : new InitialPacket(destination, source, packet.slice(at, (int) length));
    }

    private static byte @Nullable [] id(ByteBuf packet, int at, int end) {
        int length = at < end ? packet.getUnsignedByte(at) : ID_BYTES_MAX + 1;
        if (length > ID_BYTES_MAX || at + 1 + length > end) {
            return null;
        }
        byte[] id = new byte[length];
        packet.getBytes(at + 1, id);
        return id;
    }
}

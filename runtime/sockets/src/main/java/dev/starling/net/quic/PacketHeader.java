package dev.starling.net.quic;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.OptionalLong;

/** Reads the unprotected fields of the first packet in a datagram (RFC 9000 §17), without moving the buffer's indices. */
final class PacketHeader {
    private static final int LONG_FORM = 0x80;
    private static final int FIXED_BIT = 0x40;
    private static final int LONG_TYPE = 0x30;
    private static final int INITIAL = 0x00;
    private static final int HANDSHAKE = 0x20;
    private static final int ID_LENGTH_AT = 5;
    private static final int ID_BYTES = PacketDemultiplexer.ID_BYTES;

    private PacketHeader() {}

    static boolean isLong(ByteBuf packet) {
        return packet.isReadable() && (packet.getByte(packet.readerIndex()) & LONG_FORM) != 0;
    }

    /** Tests whether a datagram that this peer has written is a QUIC packet. A hole punch is not. */
    static boolean isQuic(ByteBuf packet) {
        return packet.isReadable() && (packet.getByte(packet.readerIndex()) & (LONG_FORM | FIXED_BIT)) != 0;
    }

    /** Tests whether a packet with a long header is an Initial packet, or is not of version 1. */
    static boolean opensConnection(ByteBuf packet) {
        int at = packet.readerIndex();
        return packet.readableBytes() <= ID_LENGTH_AT
                || packet.getInt(at + 1) != InitialPacket.VERSION_1
                || (packet.getByte(at) & LONG_TYPE) == INITIAL;
    }

    /** Tests whether the destination connection id has the length of a local one. */
    static boolean hasLocalId(ByteBuf packet) {
        return packet.readableBytes() > ID_LENGTH_AT + ID_BYTES
                && (!isLong(packet) || packet.getByte(packet.readerIndex() + ID_LENGTH_AT) == ID_BYTES);
    }

    /** Returns the destination connection id of a packet for which {@link #hasLocalId} holds. */
    static long destinationId(ByteBuf packet) {
        return packet.getLong(packet.readerIndex() + (isLong(packet) ? ID_LENGTH_AT + 1 : 1));
    }

    /** Returns the destination connection id of a long header that this peer has written. */
    static byte[] longDestinationId(ByteBuf packet) {
        int lengthAt = packet.readerIndex() + ID_LENGTH_AT;
        return ByteBufUtil.getBytes(packet, lengthAt + 1, packet.getUnsignedByte(lengthAt));
    }

    /** Returns the source connection id of a packet that this peer has written, if it has a long header. */
    static OptionalLong sourceId(ByteBuf packet) {
        if (!isLong(packet)) {
            return OptionalLong.empty();
        }
        int lengthAt = afterId(packet, packet.readerIndex() + ID_LENGTH_AT);
        return packet.getByte(lengthAt) == ID_BYTES
                ? OptionalLong.of(packet.getLong(lengthAt + 1))
                : OptionalLong.empty();
    }

    /**
     * Returns the total size of the Initial and Handshake packets at the start of a datagram, or the datagram's size if
     * they are malformed.
     */
    static int handshakeBytes(ByteBuf datagram) {
        ByteBuf rest = datagram.slice();
        try {
            while (isLong(rest)) {
                int type = rest.getByte(rest.readerIndex()) & LONG_TYPE;
                if (type != INITIAL && type != HANDSHAKE) {
                    return datagram.readableBytes();
                }
                rest.readerIndex(afterId(rest, afterId(rest, rest.readerIndex() + ID_LENGTH_AT)));
                if (type == INITIAL) {
                    skipField(rest);
                }
                skipField(rest);
            }
            return rest.readerIndex();
        } catch (IndexOutOfBoundsException truncated) {
            return datagram.readableBytes();
        }
    }

    private static int afterId(ByteBuf packet, int lengthAt) {
        return lengthAt + 1 + packet.getUnsignedByte(lengthAt);
    }

    /** Skips a variable-length integer (RFC 9000 §16) and as many bytes as it states. */
    private static void skipField(ByteBuf in) {
        int first = in.readUnsignedByte();
        long length = first & 0x3f;
        for (int more = (1 << (first >> 6)) - 1; more > 0; more--) {
            length = length << 8 | in.readUnsignedByte();
        }
        in.skipBytes((int) Math.min(length, Integer.MAX_VALUE));
    }
}

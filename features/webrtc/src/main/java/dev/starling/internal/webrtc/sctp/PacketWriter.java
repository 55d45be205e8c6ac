package dev.starling.internal.webrtc.sctp;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** Bundles chunks into packets (RFC 9260 §6.10). One buffer is reused for all packets. */
final class PacketWriter {
    static final int HEADER_BYTES = 12;
    private static final int CHECKSUM_AT = 8;

    private final SctpMachine.Listener listener;
    private final ByteBuffer packet;
    private final CRC32C crc = new CRC32C();
    private long packets;

    PacketWriter(SctpConfig config, SctpMachine.Listener listener) {
        this.listener = listener;
        packet = ByteBuffer.allocate(config.packetBytesMax())
                .putChar((char) SctpConfig.PORT)
                .putChar((char) config.remotePort())
                .putLong(0);
    }

    /** Sets the verification tag of the following packets. */
    void tag(int tag) {
        flush();
        packet.putInt(4, tag);
    }

    /** Returns the largest value that a chunk can have. */
    int valueBytesMax() {
        return packet.capacity() - HEADER_BYTES - Chunk.HEADER_BYTES;
    }

    boolean isEmpty() {
        return packet.position() == HEADER_BYTES;
    }

    /** Returns the number of the packet that is being filled. */
    long number() {
        return packets;
    }

    /** Starts a chunk, in a new packet if necessary. The caller must write exactly the given number of bytes. */
    ByteBuffer chunk(int type, int flags, int valueBytes) {
        pad();
        if (packet.remaining() < Chunk.HEADER_BYTES + valueBytes) {
            flush();
        }
        return packet.put((byte) type).put((byte) flags).putChar((char) (Chunk.HEADER_BYTES + valueBytes));
    }

    private void pad() {
        while (packet.position() % 4 != 0) {
            packet.put((byte) 0);
        }
    }

    void flush() {
        if (isEmpty()) {
            return;
        }
        pad();
        int length = packet.position();
        packet.putInt(CHECKSUM_AT, checksum(packet, length)).position(HEADER_BYTES);
        packets++;
        listener.transmit(packet.array(), length);
    }

    /** Returns whether a received packet has the right checksum. The checksum field is cleared. */
    boolean isIntact(ByteBuffer received) {
        return received.limit() >= HEADER_BYTES && received.getInt(CHECKSUM_AT) == checksum(received, received.limit());
    }

    private int checksum(ByteBuffer of, int length) {
        crc.reset();
        crc.update(of.putInt(CHECKSUM_AT, 0).array(), of.arrayOffset(), length);
        // This is the only little-endian field (RFC 9260, appendix A).
        return Integer.reverseBytes((int) crc.getValue());
    }
}

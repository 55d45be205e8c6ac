package dev.starling.internal.quic;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.packet.PayloadCipher;
import dev.starling.internal.quic.crypto.ConnectionKeys;
import dev.starling.internal.quic.recovery.SentPacket;
import dev.starling.internal.quic.wire.PacketHeader;
import dev.starling.internal.quic.wire.PacketNumbers;
import dev.starling.internal.quic.wire.Space;
import dev.starling.internal.quic.wire.WireWriter;
import org.jspecify.annotations.Nullable;

/**
 * Lays out one packet of a datagram (RFC 9000 §17). The caller writes the frames between {@link #begin} and {@link #end}. Protection is a
 * separate step, because the last packet of a datagram may still need padding.
 */
public final class PacketBuilder {
    /** The most bytes that a packet needs beside its frames and its token. */
    static final int OVERHEAD_BYTES_MAX = 64;

    private static final int LENGTH_BYTES = 2;
    private static final int TWO_BYTE_VARINT = 0x4000;

    final Space space;

    /** The record of the packet that awaits protection, if there is one. */
    @Nullable
    SentPacket pending;

    private final WireWriter out;
    private long number;
    private int numberBytes;
    private int start;
    private int numberOffset;
    private int payloadEnd;
    private int datagramLimit;

    public PacketBuilder(Space space, WireWriter out) {
        this.space = space;
        this.out = out;
    }

    public void number(long value, long largestAcked) {
        number = value;
        // One byte would be ambiguous for a packet that 128 others overtake.
        numberBytes = Math.max(2, PacketNumbers.encodedBytes(value, largestAcked));
    }

    /** Writes the header, and reserves space for the tag. */
    public void begin(Bytes destinationId, Bytes sourceId, Bytes token) {
        start = out.position();
        datagramLimit = start + out.remaining();
        out.reset(start, datagramLimit - PayloadCipher.TAG_BYTES);
        if (space == Space.APPLICATION) {
            out.u8(PacketHeader.FIXED_BIT | (numberBytes - 1)).bytes(destinationId);
        } else {
            PacketHeader.Type type = space == Space.INITIAL ? PacketHeader.Type.INITIAL : PacketHeader.Type.HANDSHAKE;
            PacketHeader.writeLong(
                    out, type.ordinal() << 4 | (numberBytes - 1), PacketHeader.VERSION, destinationId, sourceId);
            if (space == Space.INITIAL) {
                out.varint(token.length()).bytes(token);
            }
            out.reserve(LENGTH_BYTES);
        }
        numberOffset = out.position();
        out.number(numberBytes, number);
    }

    void abandon() {
        out.reset(start, datagramLimit);
    }

    /** Ends the payload, which must be long enough for the sample of header protection (RFC 9001 §5.4.2). */
    public void end() {
        out.padTo(numberOffset + PacketNumbers.BYTES_MAX);
        payloadEnd = out.position();
        out.reset(payloadEnd + PayloadCipher.TAG_BYTES, datagramLimit);
    }

    /** Adds PADDING frames to the datagram's last packet, until that ends at an offset. */
    public void padTo(int offset) {
        out.reset(payloadEnd, datagramLimit);
        out.padTo(offset - PayloadCipher.TAG_BYTES);
        end();
    }

    /** Logs the packet, which must have ended and must not be protected yet. */
    void log(@Nullable Qlog qlog) {
        if (qlog != null) {
            int bytes = payloadEnd + PayloadCipher.TAG_BYTES - start;
            qlog.packet(true, space, number, bytes, out.array(), numberOffset + numberBytes, payloadEnd);
        }
    }

    /** Protects the packet, and returns its size. */
    public int protect(ConnectionKeys keys) {
        int end = payloadEnd + PayloadCipher.TAG_BYTES;
        if (space != Space.APPLICATION) {
            out.numberAt(numberOffset - LENGTH_BYTES, LENGTH_BYTES, TWO_BYTE_VARINT | (end - numberOffset));
        }
        keys.protect(space, number, out.array(), start, numberOffset, payloadEnd);
        return end - start;
    }
}

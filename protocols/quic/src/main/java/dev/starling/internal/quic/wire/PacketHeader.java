package dev.starling.internal.quic.wire;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.packet.HeaderCipher;
import dev.starling.internal.core.crypto.packet.PayloadCipher;
import java.util.List;

/**
 * The unprotected fields of a received packet (RFC 9000 §17). One instance is reused for all packets, and parsing a short header
 * allocates nothing. Offsets refer to {@link #array}.
 */
public final class PacketHeader {
    public static final int VERSION = 1;
    public static final int LONG_BIT = 0x80;
    public static final int FIXED_BIT = 0x40;
    public static final int KEY_PHASE_BIT = 0x04;
    public static final int ID_BYTES_MAX = 20;

    /** The length of the connection IDs that this implementation issues. */
    public static final int LOCAL_ID_BYTES = Long.BYTES;

    /** The size that every path must carry, and the minimum for a datagram with an Initial packet (RFC 9000 §14). */
    public static final int BASE_DATAGRAM_BYTES = 1200;

    /** The ordinals of the first four types are their values in a long header. */
    public enum Type {
        INITIAL,
        ZERO_RTT,
        HANDSHAKE,
        RETRY,
        ONE_RTT,
        VERSION_NEGOTIATION,
        OTHER_VERSION
    }

    private static final List<Type> TYPES = List.of(Type.values());

    public Type type = Type.ONE_RTT;
    public byte[] array = {};
    public int start;
    public int end;

    /** The offset of the packet number, of a Retry's token, or of the list of versions. */
    public int body;

    /** The Source Connection ID of a long header. */
    public Bytes sourceId = Bytes.EMPTY;

    /** The token of an Initial packet. */
    public Bytes token = Bytes.EMPTY;

    private final WireReader in = new WireReader();
    private int destination;
    private int destinationBytes;

    /** Writes the fields that the long headers of all versions have (RFC 8999 §5.1). */
    public static void writeLong(WireWriter out, int lowBits, int version, Bytes destinationId, Bytes sourceId) {
        out.u8(LONG_BIT | FIXED_BIT | lowBits).number(Integer.BYTES, version);
        out.u8(destinationId.length())
                .bytes(destinationId)
                .u8(sourceId.length())
                .bytes(sourceId);
    }

    /** Parses the packet at an offset of a datagram, and returns whether it is well-formed. */
    public boolean parse(byte[] datagram, int offset, int datagramEnd) {
        array = datagram;
        start = offset;
        end = datagramEnd;
        in.reset(datagram, offset, datagramEnd);
        try {
            int first = in.u8();
            if ((first & LONG_BIT) != 0) {
                return parseLong(first);
            }
            type = Type.ONE_RTT;
            destinationBytes = LOCAL_ID_BYTES;
            destination = in.skip(destinationBytes);
            body = in.position();
            return (first & FIXED_BIT) != 0 && hasSample();
        } catch (TransportException truncated) {
            return false;
        }
    }

    private boolean parseLong(int first) throws TransportException {
        long version = in.number(Integer.BYTES);
        destinationBytes = in.u8();
        destination = in.skip(destinationBytes);
        sourceId = in.bytes(in.u8());
        body = in.position();
        if (version != VERSION) {
            type = version == 0 ? Type.VERSION_NEGOTIATION : Type.OTHER_VERSION;
            return true;
        }
        if ((first & FIXED_BIT) == 0 || destinationBytes > ID_BYTES_MAX || sourceId.length() > ID_BYTES_MAX) {
            return false;
        }
        type = TYPES.get((first >> 4) & 3);
        if (type == Type.RETRY) {
            return in.remaining() > PayloadCipher.TAG_BYTES;
        }
        token = type == Type.INITIAL ? in.bytes(in.varint()) : Bytes.EMPTY;
        body = in.skip(in.varint());
        end = in.position();
        return hasSample();
    }

    private boolean hasSample() {
        return end - body >= PacketNumbers.BYTES_MAX + HeaderCipher.SAMPLE_BYTES;
    }

    public Bytes destinationId() {
        return Bytes.of(array, destination, destinationBytes);
    }

    /** Returns the Destination Connection ID as a number. If it has another length than a local ID, the result is 0, which is never issued. */
    public long localId() {
        return destinationBytes == LOCAL_ID_BYTES ? WireReader.numberAt(array, destination, LOCAL_ID_BYTES) : 0;
    }

    /** Tests the reserved bits, once header protection has been removed. */
    public boolean hasReservedBits() {
        return (array[start] & (type == Type.ONE_RTT ? 0x18 : 0x0c)) != 0;
    }

    /** Returns whether a Version Negotiation packet is well-formed and lacks version 1. */
    public boolean excludesVersion1() {
        for (int at = body; at + Integer.BYTES <= end; at += Integer.BYTES) {
            if (WireReader.numberAt(array, at, Integer.BYTES) == VERSION) {
                return false;
            }
        }
        return end > body && (end - body) % Integer.BYTES == 0;
    }
}

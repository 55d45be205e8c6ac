package dev.starling.internal.nat.stun;

import dev.starling.core.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes STUN messages (RFC 8489 §5, §14). The numbers are field sizes in bytes:
 *
 * <pre>
 *   2 class and method | 2 length of the attributes | 4 magic cookie 2112A442 | 12 transaction id
 *   2 type | 2 length | value, padded to a multiple of 4                                 … for each attribute
 * </pre>
 */
public final class StunCodec {
    /** The size of the header, which is also that of a message without attributes. */
    public static final int HEADER_BYTES = 20;

    /** The maximum number of attributes in a decoded message. */
    public static final int ATTRIBUTES_MAX = 64;

    static final int ATTRIBUTE_HEADER_BYTES = 4;
    private static final int TRANSACTION_AT = 8;
    private static final int MESSAGE_BYTES_MAX = 0xffff;

    private StunCodec() {}

    /**
     * Returns whether a datagram has the form and the magic cookie of STUN. Use it when other protocols share the port.
     */
    public static boolean isStun(byte[] datagram) {
        return isMessage(datagram) && StunFields.u32(datagram, 4) == StunFields.COOKIE;
    }

    /**
     * Returns whether a datagram has the form of STUN. The cookie is not checked, because RFC 3489 does not have it.
     */
    static boolean isMessage(byte[] datagram) {
        return datagram.length >= HEADER_BYTES
                && (datagram[0] & 0xc0) == 0
                && (datagram.length & 3) == 0
                && StunFields.u16(datagram, 2) == datagram.length - HEADER_BYTES;
    }

    /** Returns the size of a value including its padding. */
    static int padded(int length) {
        return (length + 3) & ~3;
    }

    /** Encodes a message without MESSAGE-INTEGRITY or FINGERPRINT. */
    public static byte[] encode(StunMessage message) {
        int length = HEADER_BYTES;
        for (StunAttribute attribute : message.attributes()) {
            length += ATTRIBUTE_HEADER_BYTES + padded(attribute.value().length());
        }
        if (length > MESSAGE_BYTES_MAX) {
            throw new IllegalArgumentException("a STUN message must have at most 65535 bytes, not " + length);
        }
        byte[] out = new byte[length];
        StunFields.putU16(out, 0, typeOf(message));
        StunFields.putU16(out, 2, length - HEADER_BYTES);
        StunFields.putU32(out, 4, StunFields.COOKIE);
        Bytes transaction = message.transaction();
        System.arraycopy(transaction.backingArray(), 0, out, HEADER_BYTES - transaction.length(), transaction.length());
        int at = HEADER_BYTES;
        for (StunAttribute attribute : message.attributes()) {
            at = put(out, at, attribute);
        }
        return out;
    }

    static int put(byte[] out, int at, StunAttribute attribute) {
        int length = attribute.value().length();
        StunFields.putU16(out, at, attribute.type());
        StunFields.putU16(out, at + 2, length);
        System.arraycopy(attribute.value().backingArray(), 0, out, at + ATTRIBUTE_HEADER_BYTES, length);
        return at + ATTRIBUTE_HEADER_BYTES + padded(length);
    }

    /**
     * Returns the message type field, in which the two class bits are interleaved with the method bits (RFC 8489 §5).
     */
    private static int typeOf(StunMessage message) {
        int method = message.method();
        int kind = message.type().ordinal();
        return (method & 0xf80) << 2 | (kind & 2) << 7 | (method & 0x70) << 1 | (kind & 1) << 4 | (method & 0xf);
    }

    /**
     * Decodes a message. Attributes after MESSAGE-INTEGRITY are not authenticated and are ignored (RFC 8489 §14.5).
     *
     * @throws IllegalArgumentException if the message is malformed or its FINGERPRINT is wrong
     */
    public static StunMessage decode(byte[] datagram) {
        if (!isMessage(datagram)) {
            throw new IllegalArgumentException("not a STUN message: its length or its first two bits are invalid");
        }
        List<StunAttribute> attributes = new ArrayList<>();
        boolean afterIntegrity = false;
        int at = HEADER_BYTES;
        while (at < datagram.length) {
            int type = StunFields.u16(datagram, at);
            int length = StunFields.u16(datagram, at + 2);
            int next = at + ATTRIBUTE_HEADER_BYTES + padded(length);
            if (next > datagram.length) {
                throw new IllegalArgumentException("attribute " + type + " extends beyond the end of the message");
            }
            switch (type) {
                case StunAttribute.MESSAGE_INTEGRITY, StunAttribute.MESSAGE_INTEGRITY_SHA256 -> afterIntegrity = true;
                case StunAttribute.FINGERPRINT -> StunSeal.requireFingerprint(datagram, at);
                default -> {
                    if (!afterIntegrity) {
                        attributes.add(
                                new StunAttribute(type, Bytes.of(datagram, at + ATTRIBUTE_HEADER_BYTES, length)));
                    }
                }
            }
            if (attributes.size() > ATTRIBUTES_MAX) {
                throw new IllegalArgumentException("the STUN message has more than " + ATTRIBUTES_MAX + " attributes");
            }
            at = next;
        }
        int type = StunFields.u16(datagram, 0);
        int kind = (type >> 7 & 2) | (type >> 4 & 1);
        int method = (type >> 2 & 0xf80) | (type >> 1 & 0x70) | (type & 0xf);
        int transactionAt = StunFields.u32(datagram, 4) == StunFields.COOKIE ? TRANSACTION_AT : 4;
        return new StunMessage(
                StunMessage.Type.values()[kind],
                method,
                Bytes.of(datagram, transactionAt, HEADER_BYTES - transactionAt),
                attributes);
    }
}

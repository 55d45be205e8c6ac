package dev.starling.stun;

import dev.starling.core.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * Messages as bytes (RFC 8489 §5, §14):
 *
 * <pre>
 *   2 type and method | 2 length of the attributes | 4 cookie 2112A442 | 12 transaction
 *   2 type | 2 length | value, filled up to a multiple of 4                              … for each attribute
 * </pre>
 */
public final class StunCodec {
    /** A message without attributes. */
    public static final int HEADER_BYTES = 20;

    /** The most attributes of a message that is understood. */
    public static final int ATTRIBUTES_MAX = 64;

    static final int ATTRIBUTE_HEADER_BYTES = 4;
    private static final int TRANSACTION_AT = 8;
    private static final int MESSAGE_BYTES_MAX = 0xffff;

    private StunCodec() {}

    /** Whether a datagram is to be taken for STUN where other protocols share the port: form and cookie say so. */
    public static boolean isStun(byte[] datagram) {
        return isMessage(datagram) && Wire.u32(datagram, 4) == Wire.COOKIE;
    }

    /** The same without the cookie, which RFC 3489 does not know. */
    static boolean isMessage(byte[] datagram) {
        return datagram.length >= HEADER_BYTES
                && (datagram[0] & 0xc0) == 0
                && (datagram.length & 3) == 0
                && Wire.u16(datagram, 2) == datagram.length - HEADER_BYTES;
    }

    /** The bytes that a value takes, filled up. */
    static int padded(int length) {
        return (length + 3) & ~3;
    }

    /** The bytes of a message without any protection. */
    public static byte[] encode(StunMessage message) {
        int length = HEADER_BYTES;
        for (StunAttribute attribute : message.attributes()) {
            length += ATTRIBUTE_HEADER_BYTES + padded(attribute.value().length());
        }
        if (length > MESSAGE_BYTES_MAX) {
            throw new IllegalArgumentException("a message has at most 65535 bytes, not " + length);
        }
        byte[] out = new byte[length];
        Wire.putU16(out, 0, typeOf(message));
        Wire.putU16(out, 2, length - HEADER_BYTES);
        Wire.putU32(out, 4, Wire.COOKIE);
        Bytes transaction = message.transaction();
        System.arraycopy(transaction.shared(), 0, out, HEADER_BYTES - transaction.length(), transaction.length());
        int at = HEADER_BYTES;
        for (StunAttribute attribute : message.attributes()) {
            at = put(out, at, attribute);
        }
        return out;
    }

    static int put(byte[] out, int at, StunAttribute attribute) {
        int length = attribute.value().length();
        Wire.putU16(out, at, attribute.type());
        Wire.putU16(out, at + 2, length);
        System.arraycopy(attribute.value().shared(), 0, out, at + ATTRIBUTE_HEADER_BYTES, length);
        return at + ATTRIBUTE_HEADER_BYTES + padded(length);
    }

    /** RFC 8489 §5: the two bits of the class lie between those of the method. */
    private static int typeOf(StunMessage message) {
        int method = message.method();
        int kind = message.type().ordinal();
        return (method & 0xf80) << 2 | (kind & 2) << 7 | (method & 0x70) << 1 | (kind & 1) << 4 | (method & 0xf);
    }

    /**
     * Reads a message. What comes behind MESSAGE-INTEGRITY is nobody's word and left out (RFC 8489 §14.5).
     *
     * @throws IllegalArgumentException when it is none, or its FINGERPRINT is wrong
     */
    public static StunMessage decode(byte[] datagram) {
        if (!isMessage(datagram)) {
            throw new IllegalArgumentException("no STUN message: its length or its first bits are others");
        }
        List<StunAttribute> attributes = new ArrayList<>();
        boolean sealed = false;
        int at = HEADER_BYTES;
        while (at < datagram.length) {
            int type = Wire.u16(datagram, at);
            int length = Wire.u16(datagram, at + 2);
            int next = at + ATTRIBUTE_HEADER_BYTES + padded(length);
            if (next > datagram.length) {
                throw new IllegalArgumentException("attribute " + type + " ends behind the message");
            }
            switch (type) {
                case StunAttribute.MESSAGE_INTEGRITY, StunAttribute.MESSAGE_INTEGRITY_SHA256 -> sealed = true;
                case StunAttribute.FINGERPRINT -> StunSeal.requireFingerprint(datagram, at);
                default -> {
                    if (!sealed) {
                        attributes.add(
                                new StunAttribute(type, Bytes.of(datagram, at + ATTRIBUTE_HEADER_BYTES, length)));
                    }
                }
            }
            if (attributes.size() > ATTRIBUTES_MAX) {
                throw new IllegalArgumentException("more than " + ATTRIBUTES_MAX + " attributes");
            }
            at = next;
        }
        int type = Wire.u16(datagram, 0);
        int kind = (type >> 7 & 2) | (type >> 4 & 1);
        int method = (type >> 2 & 0xf80) | (type >> 1 & 0x70) | (type & 0xf);
        int transactionAt = Wire.u32(datagram, 4) == Wire.COOKIE ? TRANSACTION_AT : 4;
        return new StunMessage(
                StunMessage.Type.values()[kind],
                method,
                Bytes.of(datagram, transactionAt, HEADER_BYTES - transactionAt),
                attributes);
    }
}

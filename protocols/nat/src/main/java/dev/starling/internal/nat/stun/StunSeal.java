package dev.starling.internal.nat.stun;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import java.security.MessageDigest;
import java.text.Normalizer;
import java.util.Arrays;
import java.util.zip.CRC32;

/**
 * The STUN message integrity algorithms, which compute MESSAGE-INTEGRITY with a shared key (RFC 8489 §14.5, §14.6).
 * This type also handles FINGERPRINT, which distinguishes STUN from other protocols on the same port (§14.7). Both
 * attributes cover the encoded message, so all methods work on bytes.
 */
public enum StunSeal {
    /** HMAC-SHA-1, which every implementation supports. */
    SHA1(StunAttribute.MESSAGE_INTEGRITY, 20, 20),
    /** HMAC-SHA-256. Other implementations may truncate it to as few as 16 bytes. */
    SHA256(StunAttribute.MESSAGE_INTEGRITY_SHA256, 16, 32);

    private static final int FINGERPRINT_BYTES = 8;
    private static final int FINGERPRINT_MASK = 0x5354554e;

    private final int attribute;
    private final int bytesMin;
    private final int bytesMax;

    StunSeal(int attribute, int bytesMin, int bytesMax) {
        this.attribute = attribute;
        this.bytesMin = bytesMin;
        this.bytesMax = bytesMax;
    }

    /** Returns the key for short-term credentials, as used in ICE (RFC 8489 §9.1.1). */
    public static Bytes shortTermKey(String password) {
        return Bytes.utf8(opaque(password));
    }

    /**
     * Returns the key for long-term credentials, as used in TURN (RFC 8489 §9.2.2). It applies to {@link #SHA1} and
     * whenever no password algorithm was negotiated.
     */
    public static Bytes longTermKey(String user, String realm, String password) {
        return Bytes.wrap(Hashes.md5(longTerm(user, realm, password)));
    }

    /** Returns the key for long-term credentials if PASSWORD-ALGORITHM is SHA-256. */
    public static Bytes longTermKeySha256(String user, String realm, String password) {
        return Bytes.wrap(Hashes.sha256(longTerm(user, realm, password)));
    }

    private static byte[] longTerm(String user, String realm, String password) {
        return Bytes.utf8(user + ":" + opaque(realm) + ":" + opaque(password)).toArray();
    }

    /**
     * Applies the OpaqueString profile (RFC 8265 §4.2.2): all spaces become ASCII spaces, and the text is normalized to
     * NFC.
     */
    private static String opaque(String text) {
        return Normalizer.normalize(text.replaceAll("\\p{Zs}", " "), Normalizer.Form.NFC);
    }

    /** Returns the message with this integrity attribute appended. */
    public byte[] sign(byte[] message, Bytes key) {
        byte[] out = extend(message, StunCodec.ATTRIBUTE_HEADER_BYTES + bytesMax);
        StunCodec.put(out, message.length, new StunAttribute(attribute, Bytes.wrap(hmac(out, message.length, key))));
        return out;
    }

    /** Returns whether the message has this integrity attribute, without verifying it. */
    public boolean isOn(byte[] message) {
        return StunCodec.isMessage(message) && find(message, attribute) >= 0;
    }

    /** Returns whether the message has this integrity attribute and it is valid for {@code key}. */
    public boolean isValid(byte[] message, Bytes key) {
        int at = StunCodec.isMessage(message) ? find(message, attribute) : -1;
        if (at < 0) {
            return false;
        }
        int length = StunFields.u16(message, at + 2);
        int start = at + StunCodec.ATTRIBUTE_HEADER_BYTES;
        if (length < bytesMin || length > bytesMax || (length & 3) != 0 || start + length > message.length) {
            return false;
        }
        byte[] until = Arrays.copyOf(message, at);
        StunFields.putU16(until, 2, start + length - StunCodec.HEADER_BYTES);
        byte[] expected = Arrays.copyOf(hmac(until, at, key), length);
        return MessageDigest.isEqual(expected, Arrays.copyOfRange(message, start, start + length));
    }

    /**
     * Returns the algorithm by which to verify a message: SHA-256 if that attribute is present, or else SHA-1 (RFC 8489
     * §9.2.4).
     */
    public static StunSeal of(byte[] message) {
        return SHA256.isOn(message) ? SHA256 : SHA1;
    }

    /**
     * Computes the HMAC of the bytes before the attribute. The length in the header must already include the attribute.
     */
    private byte[] hmac(byte[] message, int until, Bytes key) {
        byte[] part = message.length == until ? message : Arrays.copyOf(message, until);
        return this == SHA1 ? Hashes.hmacSha1(key.backingArray(), part) : Hashes.hmacSha256(key.backingArray(), part);
    }

    /** Returns the message with FINGERPRINT appended. */
    public static byte[] fingerprint(byte[] message) {
        byte[] out = extend(message, FINGERPRINT_BYTES);
        StunCodec.put(
                out, message.length, StunAttribute.number(StunAttribute.FINGERPRINT, checksum(out, message.length)));
        return out;
    }

    /**
     * Returns whether the message ends with a FINGERPRINT, valid or not. A sender that includes one expects one in the
     * response.
     */
    public static boolean hasFingerprint(byte[] message) {
        return message.length >= StunCodec.HEADER_BYTES + FINGERPRINT_BYTES
                && StunFields.u16(message, message.length - FINGERPRINT_BYTES) == StunAttribute.FINGERPRINT;
    }

    /** Rejects a FINGERPRINT that is wrong or is not the last attribute. */
    static void requireFingerprint(byte[] message, int at) {
        if (at + FINGERPRINT_BYTES != message.length
                || StunFields.u16(message, at + 2) != 4
                || StunFields.u32(message, at + StunCodec.ATTRIBUTE_HEADER_BYTES) != checksum(message, at)) {
            throw new IllegalArgumentException("the STUN message's FINGERPRINT is wrong or is not the last attribute");
        }
    }

    private static int checksum(byte[] message, int until) {
        CRC32 crc = new CRC32();
        crc.update(message, 0, until);
        return (int) crc.getValue() ^ FINGERPRINT_MASK;
    }

    private static byte[] extend(byte[] message, int bytes) {
        byte[] out = Arrays.copyOf(message, message.length + bytes);
        StunFields.putU16(out, 2, out.length - StunCodec.HEADER_BYTES);
        return out;
    }

    private static int find(byte[] message, int attribute) {
        int at = StunCodec.HEADER_BYTES;
        while (at < message.length) {
            if (StunFields.u16(message, at) == attribute) {
                return at;
            }
            at += StunCodec.ATTRIBUTE_HEADER_BYTES + StunCodec.padded(StunFields.u16(message, at + 2));
        }
        return -1;
    }
}
